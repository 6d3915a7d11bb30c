// Uses the API only through the types that openapi-typescript generates from the node's document.
import assert from 'node:assert/strict';
import createClient from 'openapi-fetch';
import type { paths } from './api.js';

const api = createClient<paths>({ baseUrl: process.argv[2] });
const path = { stream: 'typed/ä 100%' };

const appended = await api.POST('/v1/streams/{stream}', {
  params: { path, query: { expect: 'none' }, header: { 'Idempotency-Key': 'first' } },
  body: [{ type: 'Placed', data: { total: 12 }, tags: { shop: 'a' } }, { type: 'Paid' }],
});
assert.equal(appended.data?.streams[0].lastVersion, 1);

const conflict = await api.POST('/v1/streams/{stream}', { params: { path, query: { expect: 0 } }, body: { type: 'Late' } });
assert.equal(conflict.error?.code, 'VERSION_CONFLICT');

const read = await api.GET('/v1/streams/{stream}', {
  params: { path, query: { type: ['Placed', 'Paid'] } },
});
// The type of the body depends on Accept.
assert(typeof read.data === 'object' && 'events' in read.data);
assert.deepEqual(read.data.events.map((event) => event.data), [{ total: 12 }, undefined]);
assert(BigInt(read.data.events[0].ordinal) < BigInt(appended.data.ordinal));

const claimed = await api.POST('/v1/transactions', {
  body: {
    events: [{ stream: 'typed-user', partitionKey: 'typed-users', type: 'Claimed', tags: { name: 'ann' } }],
    conditions: [{ partitionKey: 'typed-users', query: [{ tags: { name: 'ann' } }] }, { ...path, expect: 1 }],
  },
});
assert.equal(claimed.data?.duplicate, false);

const timer = { path: { ...path, name: 'payment' } };
await api.PUT('/v1/streams/{stream}/timers/{name}', { params: timer, body: { type: 'PaymentDue', delaySeconds: 86_400 } });
const pending = await api.GET('/v1/streams/{stream}/timers', { params: { path } });
assert.deepEqual(pending.data?.timers.map((each) => each.name), ['payment']);
const cancelled = await api.POST('/v1/transactions', { body: { timers: [{ ...timer.path, cancel: true }] } });
assert.equal(cancelled.data?.duplicate, false);

const group = 'typed';
await api.PUT('/v1/groups/{group}', { params: { path: { group } }, body: { mode: 'shared', ...path } });
const joined = await api.POST('/v1/groups/{group}/members', { params: { path: { group } } });
assert(joined.data);
const member = { path: { group, member: joined.data.member } };
const handled: string[] = [];
while (handled.length < 2) {
  const { data, error } = await api.POST('/v1/groups/{group}/members/{member}/fetch', { params: member });
  assert.ifError(error);
  if (data) {
    handled.push(...data.events.map((event) => event.type));
    await api.POST('/v1/groups/{group}/members/{member}/ack', { params: member, body: { batch: data.batch } });
  }
}
await api.DELETE('/v1/groups/{group}/members/{member}', { params: member });
console.log(handled.join(' '));

export function refusedByTheCompiler() {
  // @ts-expect-error An event needs a type.
  return api.POST('/v1/events', { body: { stream: 'a' } });
}
