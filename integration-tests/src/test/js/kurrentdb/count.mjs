// Appends the numbers from 0 to the stream "node" until SIGTERM. After an error, it repeats the same event.
// Prints the port of the node that it has chosen, and then the number of acknowledged events after each append.
import { setTimeout } from 'node:timers/promises';
import { DeadlineExceededError, KurrentDBClient, UnavailableError, jsonEvent } from '@kurrent/kurrentdb-client';

const connect = () => KurrentDBClient.connectionString(process.argv[2]);
const client = connect();
let reader = connect();
console.log((await client.getChannel()).getTarget().split(':').at(-1));

let isStopped = false;
process.on('SIGTERM', () => (isStopped = true));

let count = 0;
while (!isStopped) {
  const event = jsonEvent({ type: 'Counted', data: count });
  for (;;) {
    try {
      await client.appendToStream('node', event);
      for await (const last of reader.readStream('node', { fromRevision: BigInt(count) })) {
        if (last.event.id !== event.id) throw new Error(`revision ${last.event.revision} is not event ${count}`);
      }
      break;
    } catch (error) {
      if (!(error instanceof UnavailableError || error instanceof DeadlineExceededError)) throw error;
      // The client reads through the Rust client, which never leaves the node that it has chosen.
      reader = connect();
      await setTimeout(50);
    }
  }
  console.log(++count);
}
await client.dispose();
