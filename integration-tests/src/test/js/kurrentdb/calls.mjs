// Makes the calls of ClientErrorsIT with the Node.js client of KurrentDB. ClientCall describes the input and the output.
import { createInterface } from 'node:readline';
import { KurrentDBClient, eventTypeFilter, jsonEvent, persistentSubscriptionToStreamSettingsFromDefaults } from '@kurrent/kurrentdb-client';

const STATES = { '-1': 'no_stream', '-2': 'any', '-4': 'stream_exists' };
const FIELDS = ['streamName', 'stream', 'groupName', 'expectedState', 'actualState', 'recordId', 'size', 'maxSize', 'maxAppendSize'];

const clients = new Map();

function answer(call, outcome, message = '') {
  console.log(JSON.stringify({ number: call.number, outcome, message }));
}

function describe(error) {
  const fields = FIELDS.filter((name) => error[name] !== undefined).map((name) => `${name}=${error[name]}`);
  return [error.constructor.name, ...fields].join(' ');
}

function connect(url) {
  if (!clients.has(url)) clients.set(url, KurrentDBClient.connectionString(url));
  return clients.get(url);
}

function follow(call, subscription) {
  return new Promise((resolve, reject) => subscription.on('error', reject).on('end', resolve).on('data', () => answer(call, 'event')));
}

async function readToEnd(events) {
  const read = [];
  for await (const event of events) read.push(event);
  return read;
}

function make(call) {
  const client = connect(call.url);
  const [stream] = call.streams;
  const expected = STATES[call.expected] ?? BigInt(call.expected);
  const events = call.ids.map((id) => jsonEvent({ id, type: call.type, data: JSON.parse(call.data) }));
  switch (call.operation) {
    case 'append':
      return client.appendToStream(stream, events, { streamState: expected });
    case 'multi-append':
      return client.multiStreamAppend(call.streams.map((streamName) => ({ streamName, events, expectedState: expected })));
    case 'read':
      return readToEnd(client.readStream(stream));
    case 'delete':
      return client.deleteStream(stream, { expectedRevision: expected, deadline: call.deadlineMillis });
    case 'tombstone':
      return client.tombstoneStream(stream, { expectedRevision: expected });
    case 'subscribe':
      return follow(call, client.subscribeToStream(stream, { fromRevision: BigInt(call.after) }));
    case 'subscribe-to-all':
      return follow(call, client.subscribeToAll({ filter: eventTypeFilter({ regex: call.regex }) }));
    case 'create-group':
      return client.createPersistentSubscriptionToStream(stream, call.group, persistentSubscriptionToStreamSettingsFromDefaults());
    case 'delete-group':
      return client.deletePersistentSubscriptionToStream(stream, call.group);
    case 'consume':
      return follow(call, client.subscribeToPersistentSubscriptionToStream(stream, call.group));
    case 'create-projection':
      return client.createProjection('projection', 'fromAll()');
    default:
      throw new Error(`unknown operation ${call.operation}`);
  }
}

async function serve(call) {
  try {
    await make(call);
    answer(call, 'ok');
  } catch (error) {
    answer(call, describe(error), error.message);
  }
}

createInterface({ input: process.stdin })
  .on('line', (line) => serve(JSON.parse(line)))
  .on('close', () => process.exit());
