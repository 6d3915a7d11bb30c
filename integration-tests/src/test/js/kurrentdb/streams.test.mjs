// The Node.js client appends in batches, and reads through the Rust client, so it takes other paths than the Java client.
// Run with KURRENTDB_URL set to a connection string.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';
import {
  BACKWARDS, DeadlineExceededError, END, KurrentDBClient, MaxAppendSizeExceededError, NO_STREAM, STREAM_EXISTS, StreamDeletedError,
  StreamNotFoundError, StreamTombstonedError, WrongExpectedVersionError, binaryEvent, eventTypeFilter, jsonEvent, streamNameFilter,
} from '@kurrent/kurrentdb-client';

const client = KurrentDBClient.connectionString(process.env.KURRENTDB_URL);
after(() => client.dispose());

const newStream = () => `node-${randomUUID()}`;
const events = (count, type = 'Counted') => Array.from({ length: count }, (_, n) => jsonEvent({ type, data: { n } }));

async function collect(resolved) {
  const all = [];
  for await (const { event } of resolved) all.push(event);
  return all;
}
const read = (stream, options) => collect(client.readStream(stream, options));
const revisions = async (stream, options) => (await read(stream, options)).map((event) => Number(event.revision));

test('events come back as they were appended', async () => {
  const stream = newStream();
  const json = jsonEvent({ type: 'Said', data: { text: 'grüß' }, metadata: { by: 'ann' } });
  const binary = binaryEvent({ type: 'Sent', data: Uint8Array.of(0, 255) });
  const result = await client.appendToStream(stream, [json, binary], { streamState: NO_STREAM });

  const [first, second] = await read(stream);
  assert.deepEqual([first.id, first.type, first.isJson, first.data, first.metadata], [json.id, 'Said', true, json.data, json.metadata]);
  assert.deepEqual([second.id, second.isJson, [...second.data]], [binary.id, false, [0, 255]]);
  assert.deepEqual([result.nextExpectedRevision, result.position], [1n, second.position]);
  assert.deepEqual(await revisions(stream, { direction: BACKWARDS, fromRevision: END }), [1, 0]);
});

test('appends that do not wait for each other keep their order', async () => {
  const stream = newStream();
  await Promise.all(events(600).map((event, n) => client.appendToStream(stream, event, { streamState: n ? BigInt(n - 1) : NO_STREAM, deadline: 60_000 })));
  assert.equal((await read(stream)).length, 600);
});

test('an append in several messages is one transaction, with one answer', async () => {
  const stream = newStream();
  const link = jsonEvent({ type: '$>', data: {} });
  await assert.rejects(client.appendToStream(stream, [...events(5), link, ...events(5)], { batchAppendSize: 200 }), /stores no links/);
  await client.appendToStream(stream, events(10), { batchAppendSize: 200, streamState: NO_STREAM });
  assert.equal((await read(stream)).length, 10);
});

test("failures are the client's own errors", async () => {
  const stream = newStream();
  await assert.rejects(read(stream), StreamNotFoundError);
  await assert.rejects(client.appendToStream(stream, events(1), { streamState: STREAM_EXISTS }), WrongExpectedVersionError);
  await client.appendToStream(stream, events(2));
  await assert.rejects(client.appendToStream(stream, events(1), { streamState: 0n }), { expectedState: 0n, actualState: 1n });
  await assert.rejects(client.deleteStream(stream, { expectedRevision: 0n }), { streamName: stream, expectedState: 0n, actualState: 1n });
  await assert.rejects(client.appendToStream(stream, binaryEvent({ type: 'Big', data: new Uint8Array(2 << 20) })), MaxAppendSizeExceededError);
  await assert.rejects(client.appendToStream(stream, events(1), { deadline: -1000 }), DeadlineExceededError);

  await client.tombstoneStream(stream);
  await assert.rejects(read(stream), StreamDeletedError);
  await assert.rejects(client.appendToStream(stream, events(1)), StreamDeletedError);
  await assert.rejects(client.multiStreamAppend([{ streamName: stream, events: events(1), expectedState: 'any' }]), StreamTombstonedError);
});

test('missing features are refused with the alternative', async () => {
  await assert.rejects(read('$ce-order-line'), /filter on the stream prefix/);
  await assert.rejects(client.setStreamMetadata(newStream(), { maxCount: 0.5 }), /whole number|integer/);
  await assert.rejects(client.setStreamMetadata(newStream(), { acl: { readRoles: ['ops'] } }), /ridgeline user/);
  await assert.rejects(client.listProjections(), /subscription to \$all/);
});

test('metadata truncates a stream', async () => {
  const stream = newStream();
  await client.appendToStream(stream, events(4));
  await client.setStreamMetadata(stream, { truncateBefore: 3, owner: 'ann' });
  assert.deepEqual((await client.getStreamMetadata(stream)).metadata, { truncateBefore: 3, owner: 'ann' });
  assert.deepEqual(await revisions(stream), [3]);
});

test('several streams are appended to together', async () => {
  const [first, second] = [newStream(), newStream()];
  const parts = (expectedState) => [
    { streamName: first, events: [jsonEvent({ type: 'Paid', data: {}, metadata: { by: 'ann' } })], expectedState: NO_STREAM },
    { streamName: second, events: events(2), expectedState },
  ];
  await assert.rejects(client.multiStreamAppend(parts(5n)), { streamName: second, expectedState: 5n });
  const { responses } = await client.multiStreamAppend(parts(NO_STREAM));
  assert.deepEqual(responses, [{ streamName: first, revision: 0n }, { streamName: second, revision: 1n }]);
  assert.deepEqual((await read(first))[0].metadata, { '$schema.format': 'Json', '$schema.name': 'Paid', by: 'ann' });
});

test('filters select from $all', async () => {
  const stream = newStream();
  const { position } = await client.appendToStream(stream, events(1, `${stream}.a`));
  await client.appendToStream(stream, [...events(1, `${stream}xa`), ...events(1, `${stream}.b`)]);

  const byType = client.subscribeToAll({ fromPosition: position, filter: eventTypeFilter({ prefixes: [`${stream}.`] }) });
  const byStream = client.subscribeToAll({ fromPosition: position, filter: streamNameFilter({ regex: `${stream.slice(3)}$` }) });
  for (const [subscription, expected] of [[byType, 2n], [byStream, 1n]]) {
    for await (const { event } of subscription) {
      assert.equal(event.revision, expected);
      break;
    }
  }
});
