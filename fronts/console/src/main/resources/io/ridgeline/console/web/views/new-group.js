// The form that creates a consumer group.
import { html, nothing } from '../template.js';
import { ask } from '../api.js';
import { startOfTime } from '../format.js';
import { choice, onInput, startFields, textArea } from '../forms.js';
import { errorNotice, input, link, onSubmit } from '../widgets.js';

/** @import { Context, Failure } from '../types.js' */

const MODES = {
  exclusive: 'exclusive: one member gets all events, in order',
  shared: 'shared: each stream goes to one member, in order',
  'by-event': 'by event: a work queue, in no order',
};
const AFFINITIES = { none: 'none: equal shares of the events', stream: 'stream: equal shares of the streams', all: 'all: the oldest member gets everything' };

/** @param {Context} context */
export function newGroup({ session, signal, update }) {
  /** @type {Record<string, string>} */
  let chosen = {};
  /** @type {{busy?: boolean, error?: Failure}} */
  let run = {};

  /** @param {Record<string, string>} values */
  function choose(values) {
    chosen = values;
    update();
  }

  /** @param {Record<string, string>} values */
  async function create(values) {
    if (run.busy) return;
    run = { busy: true };
    update();
    try {
      const { group } = await ask('create-group', { ...values, time: startOfTime(values.time ?? '') });
      if (!signal.aborted) location.hash = link('groups', { group });
    } catch (error) {
      run = { error: /** @type {Failure} */ (error) };
      update();
    }
  }

  return () => html`
    <form class="card editor" @input=${onInput(choose)} @change=${onInput(choose)} @submit=${onSubmit(create)}>
      <h2><a href=${link('groups')}>Groups</a> / New group</h2>
      <div class="row">
        ${input({ name: 'group', label: 'Name' }, '')}
        ${input({ name: 'attempts', label: 'Attempts before parking', hint: '8', isOptional: true }, '')}
      </div>
      <div class="row">
        ${choice('Mode', 'mode', MODES)}
        ${chosen.mode === 'by-event' ? choice('Affinity', 'affinity', AFFINITIES) : nothing}
      </div>
      <div class="row">
        ${input({ name: 'stream', label: 'Stream', hint: 'all streams', isOptional: true }, '')}
        ${input({ name: 'key', label: 'Partition key', hint: chosen.stream ? 'the stream' : 'all keys', isOptional: true }, '')}
      </div>
      <div class="row">
        ${textArea('Stream prefixes, one on each line', 'prefixes', { hint: 'any prefix' })}
        ${textArea('Types, one on each line', 'types', { hint: 'all types' })}
        ${textArea('Tags, one on each line', 'tags', { hint: 'key=value' })}
      </div>
      ${session.prefixes.length ? html`<small>The stream or the prefixes must lie within your own: ${session.prefixes.join(', ')}</small>` : nothing}
      <div class="row">${startFields('Begins with', chosen.from)}</div>
      <div><button id="create" class="primary">Create</button> <small>The mode and the selection of events can never change.</small></div>
      <div id="outcome" aria-live="polite">${run.busy ? html`<p class="notice">Creating…</p>` : outcome(run.error)}</div>
    </form>`;
}

/** @param {Failure | undefined} error */
const outcome = (error) => error?.outcome !== 'UNKNOWN' ? errorNotice(error) : html`
  ${errorNotice(error, 'warning')} <p>The group may have been created. Look for it among the <a href=${link('groups')}>groups</a>.</p>`;
