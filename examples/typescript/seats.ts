// Two desks sell numbered seats, while a subscription and a member of a group print the sales.
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { Ridgeline } from './ridgeline.js';
import type { RecordedEvent } from './target/ridgeline/v1/event_store.js';
import { ConsumeRequest_Join } from './target/ridgeline/v1/groups.js';

const STREAM = 'seats-typescript';
const client = new Ridgeline(process.argv[2], readFileSync('../../api/grpc-service-config.json', 'utf8'));
let nextVersion = 0n;

function report(source: string, event: RecordedEvent): void {
  console.log(`${source} ${JSON.parse(Buffer.from(event.data).toString())} ${event.version}`);
}

async function sell(order: string): Promise<void> {
  let seat = 0;
  await client.execute(STREAM, (history) => {
    seat = history.length;
    return [{ stream: STREAM, type: 'SeatSold', data: Buffer.from(JSON.stringify(order)) }];
  });
  console.log(`sold ${order} ${seat}`);
}

async function runDesk(name: string): Promise<void> {
  for (let number = 0; ; number++) {
    await sell(name + number);
    await setTimeout(200);
  }
}

function onEvents(events: RecordedEvent[]): void {
  // A real program stores the second argument, the checkpoint, with its results, and passes it to subscribe when it starts.
  events.forEach((event) => report('subscription', event));
}

function onGroupEvent(event: RecordedEvent): void {
  if (event.type !== 'SeatSold') throw new Error(`unknown type ${event.type}`);
  // A group can deliver an event again. A real program stores this version together with its results.
  if (event.version < nextVersion) return report('repeat', event);
  report('group', event);
  nextVersion = event.version + 1n;
}

await Promise.all([
  client.consume(ConsumeRequest_Join.create({ group: STREAM, create: { definition: { stream: STREAM } } }), onGroupEvent),
  client.subscribe({ streamPrefixes: [STREAM] }, '', onEvents),
  runDesk('a'),
  runDesk('b'),
]);
