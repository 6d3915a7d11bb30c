// Calls a Ridgeline cluster, and carries on when a node fails. Copy this file into your project.
import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { ChannelCredentials, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import * as pb from './target/ridgeline/v1/event_store.js';
import * as groups from './target/ridgeline/v1/groups.js';

const PATIENCE_MS = 60_000;
// A lost connection can also show as CANCELLED, UNKNOWN or INTERNAL. ABORTED tells a member to join again.
const TEMPORARY = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED', 'ABORTED', 'CANCELLED', 'UNKNOWN', 'INTERNAL'];

type Awaitable<T> = T | Promise<T>;
type Decide = (history: pb.RecordedEvent[]) => Awaitable<Partial<pb.NewEvent>[]>;
type EventsHandler = (events: pb.RecordedEvent[], checkpoint: string) => Awaitable<void>;
type EventHandler = (event: pb.RecordedEvent) => Awaitable<void>;

/** A connection to all nodes of a cluster. */
export class Ridgeline {
  readonly store: pb.EventStoreClient;
  readonly groups: groups.ConsumerGroupsClient;

  constructor(target: string, serviceConfig: string, credentials = ChannelCredentials.createInsecure()) {
    this.store = new pb.EventStoreClient(target, credentials, {
      'grpc.service_config': serviceConfig,
      'grpc.keepalive_time_ms': 10_000,
      'grpc.keepalive_timeout_ms': 5_000,
      'grpc.max_reconnect_backoff_ms': 2_000,
      'grpc.max_receive_message_length': 64 << 20,
    });
    this.groups = new groups.ConsumerGroupsClient(target, credentials, { channelOverride: this.store.getChannel() });
  }

  /** Appends a transaction once. It gives the events their ids, so you can pass the request again after an error. */
  append(request: pb.AppendRequest): Promise<pb.AppendResponse> {
    for (const event of request.events) {
      if (event.id.length === 0) event.id = Buffer.from(randomUUID().replaceAll('-', ''), 'hex');
    }
    return retry(() => new Promise((resolve, reject) => {
      this.store.append(request, (error, response) => (error ? reject(error) : resolve(response)));
    }));
  }

  /** Returns the events of a stream. */
  async read(stream: string): Promise<pb.RecordedEvent[]> {
    const request = pb.ReadStreamRequest.create({ stream });
    const responses: pb.ReadResponse[] = await retry(() => this.store.readStream(request).toArray());
    return responses.flatMap((response) => response.events);
  }

  /** Appends the events that `decide` derives from a stream. If another writer comes first, it decides again. */
  async execute(stream: string, decide: Decide): Promise<void> {
    const deadline = Date.now() + PATIENCE_MS;
    for (;;) {
      const history = await this.read(stream);
      const events = await decide(history);
      if (events.length === 0) return;
      const last = history.at(-1);
      const condition = last ? { stream, exactVersion: last.version } : { stream, empty: {} };
      try {
        await this.append(pb.AppendRequest.create({ events, conditions: [{ stream: condition }] }));
        return;
      } catch (error) {
        const isConflict = isGrpcError(error) && error.metadata.get('ridgeline-error').includes('VERSION_CONFLICT');
        if (!isConflict || Date.now() > deadline) throw error;
      }
    }
  }

  /** Follows the events after a checkpoint ('' for all). `handle` gets some events or none, and the checkpoint after them. */
  subscribe(filter: Partial<pb.Filter>, checkpoint: string, handle: EventsHandler): Promise<void> {
    return retry(async () => {
      const call = this.store.subscribe(pb.SubscribeRequest.create({ filter, all: { start: { opaqueCheckpoint: checkpoint } } }));
      try {
        for await (const frame of call as AsyncIterable<pb.SubscribeFrame>) {
          if (!(frame.events ?? frame.checkpoint ?? frame.caughtUp ?? frame.partitionEnded ?? frame.heartbeat)) {
            throw new Error('unknown kind of frame: generate the stubs again');
          }
          await handle(frame.events?.events ?? [], frame.opaqueCheckpoint);
          checkpoint = frame.opaqueCheckpoint;
        }
      } finally {
        call.cancel();
      }
    }, Infinity);
  }

  /** Handles events as a member of a group, each at least once. If `handle` throws, the group retries the event. */
  consume(join: groups.ConsumeRequest_Join, handle: EventHandler): Promise<void> {
    return retry(async () => {
      const call = this.groups.consume();
      call.write({ join });
      const heartbeats = setInterval(() => call.write({}), 1_000);
      try {
        for await (const { joined, batch } of call as AsyncIterable<groups.ConsumeResponse>) {
          if (joined) join = { ...join, previousSession: joined.session, groupId: joined.groupId };
          if (batch) call.write({ ack: await handleBatch(batch, handle) });
        }
      } finally {
        clearInterval(heartbeats);
        call.cancel();
      }
    }, Infinity);
  }
}

async function handleBatch(batch: groups.ConsumeResponse_Batch, handle: EventHandler): Promise<groups.ConsumeRequest_Ack> {
  const ack = groups.ConsumeRequest_Ack.create({ batch: batch.id, generation: batch.generation });
  try {
    for (const event of batch.events) {
      await handle(event);
      ack.handled++;
    }
  } catch (error) {
    console.error('the handler of a group has failed:', error);
    ack.error = String(error);
  }
  return ack;
}

/** Repeats a call after temporary errors. gRPC itself makes only five attempts, and none once a response has begun. */
export async function retry<T>(attempt: () => Promise<T>, patienceMs = PATIENCE_MS): Promise<T> {
  const deadline = Date.now() + patienceMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (!isGrpcError(error) || !TEMPORARY.includes(status[error.code]) || Date.now() > deadline) throw error;
      console.warn('calling Ridgeline again after', error.message);
    }
    await setTimeout(Math.random() * 1_000);
  }
}

function isGrpcError(error: unknown): error is ServiceError {
  return error instanceof Error && 'metadata' in error && error.metadata instanceof Metadata;
}
