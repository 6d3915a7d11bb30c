package io.ridgeline.runtime.access.users;

import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.Account;
import io.ridgeline.runtime.access.users.UserMessage.Content;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.cluster.PersistentNodeState;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.PeerMessages;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// This node's copy of the [ManagedUsers], which it keeps in its storage and equal to those of its
/// peers. Thread-safe.
///
/// Nodes send each other a digest on each connection, after each change and every few seconds, and
/// fetch the content if it differs from their own. So lost messages do not matter. The same
/// messages compare their files with users.
public final class UserReplica implements AutoCloseable {

    private static final Logger LOG = Logger.getLogger(UserReplica.class);
    private static final String NAME = "users";
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final long ASK_AGAIN_MILLIS = 100;

    /// How long logins wait for a majority after the start. Operators must be able to log in
    /// without one.
    private static final Duration CATCH_UP = Duration.ofSeconds(5);

    private final NodeId self;
    private final AccessControl access;
    private final PeerMessages messages;
    private final TimerThread thread;

    /// The connected peers that understand the messages.
    private final Set<NodeId> peers = ConcurrentHashMap.newKeySet();

    /// The nodes whose changes this one has learned since its start, or that cannot have any.
    private final Set<NodeId> heard = ConcurrentHashMap.newKeySet();

    /// The last unhandled message of each peer.
    private final Map<NodeId, UserMessage> inbox = new ConcurrentHashMap<>();

    private final Map<NodeId, SortedMap<String, String>> peerFiles = new ConcurrentHashMap<>();

    /// For each open question, the nodes that have confirmed that they have the same users.
    private final Map<Long, Set<NodeId>> questions = new ConcurrentHashMap<>();

    private volatile @Nullable EventStorage storage;
    private volatile Supplier<Collection<NodeId>> members = List::of;
    private volatile ManagedUsers users = ManagedUsers.NONE;
    private volatile ManagedUsers saved = ManagedUsers.NONE;
    private volatile boolean hasCaughtUp;
    private boolean hasWarned;

    /// Creates a replica for which logins wait until it is started.
    public UserReplica(NodeContext context, AccessControl access) {
        this.self = context.self();
        this.messages = context.peerMessages();
        this.thread = context.threads().timer("users");
        this.access = access;
        access.awaitManagedAccounts(() -> hasCaughtUp);
    }

    /// Loads the users.
    ///
    /// @throws StorageException if they cannot be read
    public void load(EventStorage opened) {
        storage = opened;
        String advice = ": start the release that wrote them";
        saved =
                PersistentNodeState.read(opened, NAME, ManagedUsers::decode, advice)
                        .orElse(ManagedUsers.NONE);
        users = saved;
        access.setManagedAccounts(users.accounts());
    }

    /// Begins the exchange. Called before the first connection.
    ///
    /// @param allMembers includes this node
    public void start(Supplier<Collection<NodeId>> allMembers) {
        members = allMembers;
        onHeard(self);
        messages.register(PeerMessageType.USERS, this::onMessage);
        thread.schedule(CATCH_UP, () -> hasCaughtUp = true);
        thread.repeat(INTERVAL, INTERVAL, this::tick);
    }

    @Override
    public synchronized void close() {
        storage = null;
    }

    /// A peer has introduced itself.
    public void onHello(NodeId peer) {
        peers.add(peer);
        thread.schedule(Duration.ZERO, () -> send(peer, 0, 0, false, false));
    }

    /// There is no connection to a peer any more.
    public void onDisconnected(NodeId peer) {
        peers.remove(peer);
        peerFiles.remove(peer);
    }

    private void onMessage(NodeId from, ByteBuffer message) {
        peers.add(from);
        if (inbox.put(from, UserMessage.decode(message)) == null) {
            thread.schedule(
                    Duration.ZERO, () -> handle(from, Objects.requireNonNull(inbox.remove(from))));
        }
    }

    private void handle(NodeId from, UserMessage message) {
        Content content = message.content();
        if (content != null) {
            peerFiles.put(from, content.fileUsers());
            apply(content.users());
        }
        boolean isSame = message.digest().equals(users.digest());
        if (isSame || content != null) {
            onHeard(from);
        }
        Set<NodeId> confirmed = questions.get(message.answerTo());
        if (confirmed != null && isSame && message.isSaved()) {
            synchronized (confirmed) {
                confirmed.add(from);
                confirmed.notifyAll();
            }
        }
        SortedMap<String, String> file = peerFiles.get(from);
        boolean needsContent =
                content == null
                        && (!isSame || file == null || !message.fileDigest().equals(digest(file)));
        if (needsContent || message.wantsContent() || message.question() != 0) {
            send(from, 0, message.question(), needsContent, message.wantsContent());
        }
    }

    private void onHeard(NodeId node) {
        heard.add(node);
        if (!hasCaughtUp) {
            Collection<NodeId> all = members.get();
            if (2 * all.stream().filter(heard::contains).count() > all.size()) {
                hasCaughtUp = true;
            }
        }
    }

    private void tick() {
        save();
        announce();
    }

    private void announce() {
        peers.forEach(peer -> send(peer, 0, 0, false, false));
    }

    private void send(
            NodeId to, long question, long answerTo, boolean wantsContent, boolean withContent) {
        ManagedUsers current = users;
        SortedMap<String, String> file = ownFile();
        messages.send(
                to,
                new UserMessage(
                                question,
                                answerTo,
                                current.digest(),
                                current.digest().equals(saved.digest()),
                                digest(file),
                                wantsContent,
                                withContent ? new Content(current, file) : null)
                        .encode());
    }

    private SortedMap<String, String> ownFile() {
        SortedMap<String, String> fingerprints = new TreeMap<>();
        access.fileAccounts()
                .forEach((name, account) -> fingerprints.put(name, account.fingerprint()));
        return fingerprints;
    }

    private static String digest(SortedMap<String, String> file) {
        return Account.hash(file.toString());
    }

    ManagedUsers users() {
        return users;
    }

    /// Merges changes, and saves them. They take effect even if the disk is full. Blocks.
    synchronized void apply(ManagedUsers changes) {
        ManagedUsers merged = users.merge(changes);
        if (!merged.digest().equals(users.digest())) {
            users = merged;
            access.setManagedAccounts(merged.accounts());
            announce();
            save();
        }
    }

    private synchronized void save() {
        EventStorage open = storage;
        if (open == null || saved.digest().equals(users.digest())) {
            return;
        }
        try {
            open.write(NAME, users.encode());
            saved = users;
            hasWarned = false;
        } catch (StorageException e) {
            if (!hasWarned) {
                LOG.errorf(
                        "cannot save a change of the users, which is in effect; trying again: %s",
                        e.getMessage());
            }
            hasWarned = true;
        }
    }

    /// Exchanges the users with the peers, and blocks until enough have saved the same as this
    /// node.
    ///
    /// @param needed the number of nodes to wait for, including this one
    /// @return the nodes that have them; fewer after the timeout
    SortedSet<NodeId> confirm(int needed, Duration timeout) {
        long question = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        Set<NodeId> confirmed = ConcurrentHashMap.newKeySet();
        questions.put(question, confirmed);
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            if (saved.digest().equals(users.digest())) {
                confirmed.add(self);
            }
            while (confirmed.size() < needed && System.nanoTime() - deadline < 0) {
                peers.stream()
                        .filter(peer -> !confirmed.contains(peer))
                        .forEach(peer -> send(peer, question, 0, false, false));
                synchronized (confirmed) {
                    if (confirmed.size() < needed) {
                        confirmed.wait(ASK_AGAIN_MILLIS);
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            questions.remove(question);
        }
        return new TreeSet<>(confirmed);
    }

    /// {@return whether the file of a connected peer has a user}
    boolean isInFileOfPeer(String name) {
        return peerFiles.values().stream().anyMatch(file -> file.containsKey(name));
    }

    /// {@return for each connected peer with another file, the users that differ} Users that
    /// commands have changed do not count.
    public SortedMap<NodeId, SortedSet<String>> fileDifferences() {
        SortedMap<NodeId, SortedSet<String>> differences = new TreeMap<>();
        SortedMap<String, String> own = ownFile();
        peerFiles.forEach((peer, file) -> {
            SortedSet<String> names = new TreeSet<>(own.keySet());
            names.addAll(file.keySet());
            names.removeIf(name ->
                    users.get(name) != null || Objects.equals(own.get(name), file.get(name)));
            if (!names.isEmpty()) {
                differences.put(peer, names);
            }
        });
        return differences;
    }
}
