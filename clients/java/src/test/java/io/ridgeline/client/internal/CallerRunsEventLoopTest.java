package io.ridgeline.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The loop with one [SelectorChannel], whose peer is a plain socket. Most tests have a lease that
/// never ends, so that a missing wake-up cannot hide behind its end.
@Timeout(60)
@SuppressWarnings("NullAway.Init") // Each test starts the loop with its own lease.
class CallerRunsEventLoopTest {
    private static final Duration ENDLESS = Duration.ofDays(1);
    private static final int MORE_THAN_A_SOCKET_HOLDS = 32 * 1024 * 1024;

    private final AtomicInteger pending = new AtomicInteger();
    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final CompletableFuture<Thread> ownThread = new CompletableFuture<>();
    private volatile Call current = new Call();
    private CallerRunsEventLoop loop;
    private Channel channel;
    private Socket peer;

    /// A request that any byte answers. Completes with the thread that has read the answer.
    private static final class Call extends CompletableFuture<Thread> {
        final CompletableFuture<Thread> writer = new CompletableFuture<>();

        /// Completes with the interrupt status once the caller has left the loop.
        final CompletableFuture<Boolean> left = new CompletableFuture<>();

        volatile Thread caller;
    }

    CallerRunsEventLoopTest() throws IOException {}

    @AfterEach
    void stop() throws Exception {
        assertThat(loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(30_000)).isTrue();
        peer.close();
        server.close();
    }

    private void start(Duration lease) throws Exception {
        loop =
                new CallerRunsEventLoop(
                        task -> {
                            Thread thread = Thread.ofPlatform().daemon().unstarted(task);
                            ownThread.complete(thread);
                            return thread;
                        },
                        lease,
                        pending::get);
        channel = connect().sync().channel();
        peer = server.accept();
    }

    private ChannelFuture connect() {
        ChannelFactory<Channel> channels = () -> new SelectorChannel(loop);
        return new Bootstrap()
                .group(loop)
                .channelFactory(channels)
                .handler(
                        new SimpleChannelInboundHandler<ByteBuf>() {
                            @Override
                            protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
                                pending.decrementAndGet();
                                current.complete(Thread.currentThread());
                            }
                        })
                .connect(server.getLocalSocketAddress());
    }

    private Call call(Thread.Builder threads, byte[] request) {
        Call call = new Call();
        current = call;
        Runnable write =
                () -> {
                    var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(request));
                    call.writer.complete(Thread.currentThread());
                };
        call.caller =
                threads.unstarted(() -> {
                    pending.incrementAndGet();
                    loop.startBlocking(call, () -> loop.execute(write));
                    call.left.complete(Thread.currentThread().isInterrupted());
                });
        call.caller.start();
        call.writer.join();
        return call;
    }

    private Call call() {
        return call(Thread.ofPlatform(), new byte[1]);
    }

    private Thread answer(Call call) throws IOException {
        assertThat(peer.getInputStream().read()).isZero();
        peer.getOutputStream().write(0);
        call.left.join();
        return call.join();
    }

    /// Makes calls until a caller has read its own answer.
    private void getLease() {
        await().pollInterval(Duration.ofMillis(1))
                .pollInSameThread()
                .until(() -> {
                    Call call = call();
                    return answer(call).equals(call.caller);
                });
    }

    private Call callUnderLease(byte[] request) throws Exception {
        start(ENDLESS);
        getLease();
        Call call = call(Thread.ofPlatform(), request);
        assertThat(call.writer).isCompletedWithValue(call.caller);
        return call;
    }

    @Test
    void aLoneCallerWritesItsRequestAndReadsItsAnswer() throws Exception {
        Call call = callUnderLease(new byte[1]);

        assertThat(answer(call)).isSameAs(call.caller);
    }

    @Test
    void withoutALeaseACallerOnlyWrites() throws Exception {
        start(Duration.ZERO);

        await().until(() -> {
            Call call = call();
            assertThat(answer(call)).isSameAs(ownThread.join());
            return call.writer.join().equals(call.caller);
        });
    }

    @Test
    void aCallerThatIsNotAloneLeavesEverythingToTheLoop() throws Exception {
        start(ENDLESS);
        getLease();
        pending.incrementAndGet();

        Call call = call();

        assertThat(List.of(call.writer.join(), answer(call))).containsOnly(ownThread.join());
    }

    @Test
    void aVirtualThreadLeavesEverythingToTheLoop() throws Exception {
        start(ENDLESS);
        getLease();

        Call call = call(Thread.ofVirtual(), new byte[1]);

        assertThat(List.of(call.writer.join(), answer(call))).containsOnly(ownThread.join());
    }

    @Test
    void theTaskOfAnotherCallRunsOnTheLoopsThreadWhileACallerWaits() throws Exception {
        Call call = callUnderLease(new byte[1]);

        pending.incrementAndGet();

        assertThat(loop.submit(Thread::currentThread).get()).isSameAs(ownThread.join());
        assertThat(answer(call)).isSameAs(ownThread.join());
    }

    @Test
    void aTimerRunsOnTheLoopsThreadWhileACallerWaits() throws Exception {
        start(ENDLESS);
        getLease();

        assertThat(timerSetByACaller()).isSameAs(ownThread.join());
    }

    @Test
    void aTimerOfACallerShortensTheSleepOfTheLoopsThread() throws Exception {
        start(Duration.ZERO);

        for (int i = 0; i < 5; i++) {
            assertThat(timerSetByACaller()).isSameAs(ownThread.join());
        }
    }

    private Thread timerSetByACaller() {
        CompletableFuture<Thread> fired = new CompletableFuture<>();
        pending.set(1);
        loop.startBlocking(
                fired,
                () -> Timers.after(loop, 5_000_000, () -> fired.complete(Thread.currentThread())));
        return fired.join();
    }

    @Test
    void anInterruptFreesACallerAndKeepsTheConnection() throws Exception {
        Call call = callUnderLease(new byte[1]);

        call.caller.interrupt();

        assertThat(call.left.join()).isTrue();
        assertThat(answer(call)).isSameAs(ownThread.join());
    }

    @Test
    void anInterruptJustBeforeAWriteKeepsTheConnection() throws Exception {
        start(ENDLESS);
        getLease();

        loop.startBlocking(
                new Call(),
                () -> {
                    Thread.currentThread().interrupt();
                    var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {7}));
                });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(peer.getInputStream().read()).isEqualTo(7);
        assertThat(channel.isActive()).isTrue();
    }

    @Test
    void anInterruptFreesACallerWhoseSocketIsFullAndTheLoopWritesTheRest() throws Exception {
        byte[] request = new byte[MORE_THAN_A_SOCKET_HOLDS];
        new Random(1).nextBytes(request);
        Call call = callUnderLease(request);

        call.caller.interrupt();

        assertThat(call.left.join()).isTrue();
        assertThat(peer.getInputStream().readNBytes(request.length)).isEqualTo(request);
    }

    @Test
    void theEndOfTheLeaseFreesACallerWhoseSocketIsFull() throws Exception {
        start(Duration.ofMillis(200));
        getLease();

        Call call = call(Thread.ofPlatform(), new byte[MORE_THAN_A_SOCKET_HOLDS]);

        assertThat(call.left.join()).isFalse();
        assertThat(answer(call)).isSameAs(ownThread.join());
    }

    @Test
    void theLoopsThreadWatchesTheSocketsAgainAfterTheLease() throws Exception {
        start(Duration.ofMillis(200));
        getLease();

        peer.close();

        assertThat(channel.closeFuture().await(30_000)).isTrue();
    }

    @Test
    void aShutdownFreesACallerAndClosesTheSockets() throws Exception {
        Call call = callUnderLease(new byte[1]);

        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();

        assertThat(call.left.join()).isFalse();
        assertThat(peer.getInputStream().readAllBytes()).hasSize(1);
    }

    @Test
    void tasksDoNotSeeTheContextOfTheCaller() throws Exception {
        start(ENDLESS);
        getLease();
        CompletableFuture<Context> seen = new CompletableFuture<>();
        Runnable task = () -> seen.complete(Context.current());

        Context.current()
                .withValue(Context.key("user"), "alice")
                .run(() -> loop.startBlocking(seen, () -> loop.execute(task)));

        assertThat(seen).isCompletedWithValue(Context.ROOT);
    }

    @Test
    void aRefusedConnectionFailsWithItsAddress() throws Exception {
        start(ENDLESS);
        server.close();

        assertThatThrownBy(() -> connect().sync())
                .isInstanceOf(ConnectException.class)
                .hasMessageContaining(":" + server.getLocalPort());
    }

    @Test
    void tasksOfCompetingThreadsRunOneAtATimeAndNoneIsLeftWaiting() throws Exception {
        start(ENDLESS);
        int[] unguarded = new int[1];
        int callsEach = 5_000;
        List<Thread> callers = new ArrayList<>();
        for (int seed = 0; seed < 3; seed++) {
            Random random = new Random(seed);
            callers.add(
                    Thread.ofPlatform()
                            .daemon()
                            .start(() -> {
                                for (int i = 0; i < callsEach; i++) {
                                    Call call = new Call();
                                    Runnable task =
                                            () -> {
                                                unguarded[0]++;
                                                pending.decrementAndGet();
                                                call.complete(Thread.currentThread());
                                            };
                                    pending.incrementAndGet();
                                    if (random.nextInt(4) == 0) {
                                        loop.execute(task);
                                    } else {
                                        loop.startBlocking(call, () -> loop.execute(task));
                                    }
                                    call.join();
                                    LockSupport.parkNanos(random.nextInt(2));
                                }
                            }));
        }
        for (Thread caller : callers) {
            caller.join();
        }

        assertThat(unguarded[0]).isEqualTo(callers.size() * callsEach);
    }
}
