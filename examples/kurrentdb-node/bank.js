// A program for KurrentDB: it knows nothing of Ridgeline, and takes the connection string as its argument.
import { randomUUID } from 'node:crypto';
import {
  END,
  KurrentDBClient,
  NO_STREAM,
  StreamNotFoundError,
  WrongExpectedVersionError,
  jsonEvent,
  streamNameFilter,
} from '@kurrent/kurrentdb-client';

/** @typedef {import('@kurrent/kurrentdb-client').JSONEventType<'Deposited' | 'Withdrawn', { amount: number }>} Booking */

const client = KurrentDBClient.connectionString(process.argv[2] ?? 'kurrentdb://localhost:2113?tls=false');

/**
 * Folds the events of an account into its state.
 * @param {string} account
 */
async function load(account) {
  let balance = 0;
  /** @type {import('@kurrent/kurrentdb-client').AppendStreamState} */
  let revision = NO_STREAM;
  try {
    for await (const { event } of client.readStream(account)) {
      if (event) {
        const { amount } = /** @type {Booking['data']} */ (event.data);
        balance += event.type === 'Deposited' ? amount : -amount;
        revision = event.revision;
      }
    }
  } catch (error) {
    if (!(error instanceof StreamNotFoundError)) throw error;
  }
  return { balance, revision };
}

/**
 * Books an amount unless it overdraws the account, and decides again if another booking came first.
 * @param {string} account
 * @param {Booking['type']} type
 * @param {number} amount
 */
async function book(account, type, amount) {
  for (;;) {
    const { balance, revision } = await load(account);
    if (type === 'Withdrawn' && amount > balance) return false;
    try {
      await client.appendToStream(account, jsonEvent({ type, data: { amount } }), { streamState: revision });
      return true;
    } catch (error) {
      if (!(error instanceof WrongExpectedVersionError)) throw error;
    }
  }
}

const account = `account-${randomUUID()}`;
const bookings = client.subscribeToAll({ fromPosition: END, filter: streamNameFilter({ prefixes: [account] }) });
await new Promise((confirmed, failed) => bookings.once('confirmation', () => confirmed(null)).once('error', failed));

await book(account, 'Deposited', 100);
const accepted = await Promise.all([40, 40, 40].map((amount) => book(account, 'Withdrawn', amount)));
const withdrawals = accepted.filter(Boolean).length;
console.log(`${withdrawals} of 3 withdrawals accepted, balance ${(await load(account)).balance}`);

for await (const { event } of bookings) {
  console.log(`${event?.revision}: ${event?.type} ${JSON.stringify(event?.data)}`);
  if (event?.revision === BigInt(withdrawals)) break;
}
await client.dispose();
