// Appends an event once, and then prints events as a member of a consumer group.
import { randomUUID } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import { Code, ConnectError, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { EventStore } from './target/ridgeline/v1/event_store_pb.js';
import { ConsumerGroups } from './target/ridgeline/v1/groups_pb.js';

const TEMPORARY = [Code.Unavailable, Code.DeadlineExceeded, Code.ResourceExhausted, Code.Aborted, Code.Canceled, Code.Unknown];
const transport = createGrpcTransport({ baseUrl: `http://${process.argv[2]}`, pingIntervalMs: 10_000 });
// The id is made once, so a repeated append takes effect once.
const id = Buffer.from(randomUUID().replaceAll('-', ''), 'hex');
const event = { id, stream: 'order-2', type: 'Placed', data: Buffer.from('{"total": 12}') };

for (;;) {
  const requests = new PassThrough({ objectMode: true });
  requests.write({ message: { case: 'join', value: { group: 'typescript', create: {} } } });
  const heartbeats = setInterval(() => requests.write({}), 1_000);
  try {
    await createClient(EventStore, transport).append({ events: [event] }, { timeoutMs: 10_000 });
    for await (const { message } of createClient(ConsumerGroups, transport).consume(requests)) {
      if (message.case === 'batch') {
        const { id: batch, generation, events } = message.value;
        events.forEach((each) => console.log(`${each.stream} ${each.version} ${each.type}`));
        requests.write({ message: { case: 'ack', value: { batch, generation, handled: events.length } } });
      }
    }
  } catch (error) {
    if (!(error instanceof ConnectError && TEMPORARY.includes(error.code))) throw error;
    console.error('again after', error.metadata.get('ridgeline-error') ?? Code[error.code]);
  } finally {
    clearInterval(heartbeats);
  }
  await setTimeout(1_000);
}
