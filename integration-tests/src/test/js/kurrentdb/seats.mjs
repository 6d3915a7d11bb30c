// Sells seats for ClientFailoverIT like examples/typescript, but with KurrentDB's client and the wrapper of the manual.
import { setTimeout } from 'node:timers/promises';
import { KurrentDBClient, StreamNotFoundError, WrongExpectedVersionError, jsonEvent } from '@kurrent/kurrentdb-client';
import { reader, retry } from './failover.mjs';

const STREAM = 'kurrentdb-node';
const client = KurrentDBClient.connectionString(process.argv[2]);
const read = reader(process.argv[2]);

async function lastRevision(client) {
  try {
    for await (const { event } of client.readStream(STREAM, { direction: 'backwards', fromRevision: 'end', maxCount: 1 })) {
      return event.revision;
    }
  } catch (error) {
    if (!(error instanceof StreamNotFoundError)) throw error;
  }
  return -1n;
}

async function sell(order) {
  for (;;) {
    const last = await read(lastRevision);
    const event = jsonEvent({ type: 'SeatSold', data: order });
    try {
      await retry(() => client.appendToStream(STREAM, event, { streamState: last < 0n ? 'no_stream' : last }));
      return last + 1n;
    } catch (error) {
      if (!(error instanceof WrongExpectedVersionError)) throw error;
    }
  }
}

async function runDesk(name) {
  for (let number = 0; ; number++) {
    console.log(`sold ${name}${number} ${await sell(name + number)}`);
    await setTimeout(200);
  }
}

let fromRevision = 'start';

async function follow() {
  for await (const { event } of client.subscribeToStream(STREAM, { fromRevision })) {
    console.log(`subscription ${event.data} ${event.revision}`);
    fromRevision = event.revision;
  }
}

await Promise.all([retry(follow, Infinity), runDesk('a'), runDesk('b')]);
