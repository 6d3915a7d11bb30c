// The admin operations. Each can be executed only after a dry run with the same values.
import { html, nothing } from '../template.js';
import { actions } from '../action.js';
import { partitionName } from '../format.js';
import { input, link, onSubmit } from '../widgets.js';

const PARTITIONS = { name: 'partitions', label: 'Partitions', hint: '0, 3, system or all' };
const PARTITION = { name: 'partition', label: 'Partition' };
const REASON = { name: 'reason', label: 'Reason' };
const node = (label, name = 'node') => ({ name, label, list: 'nodes' });
const REPLICAS = [PARTITIONS, node('On node')];

const OPERATIONS = [
  { group: 'Partitions', id: 'transfer', title: 'Move coordinators',
    fields: [{ ...node('From node', 'from'), hint: 'any', isOptional: true }, { ...PARTITIONS, hint: '0, 3, system or all; empty for all of that node', isOptional: true }, node('To node'),
      { name: 'force', label: 'Force: do not wait for a coordinator that hangs. Writes can fail.', isFlag: true }],
    text: 'Makes another replica the coordinator. Writes wait for a moment, but none fails.' },
  { group: 'Partitions', id: 'verify', title: 'Verify and repair', fields: [PARTITIONS],
    text: 'Reads and compares all replicas, and restores damaged entries. The dry run reads everything, too.' },
  { group: 'Partitions', id: 'sync', title: 'Sync replicas', fields: REPLICAS,
    text: 'Lets replicas catch up without the rate limit.' },
  { group: 'Partitions', id: 'drain', title: 'Drain replicas', fields: REPLICAS,
    text: 'Stops replicas from voting, coordinating and serving reads. They keep their data.' },
  { group: 'Partitions', id: 'return', title: 'Return replicas', fields: REPLICAS,
    text: 'Lets drained replicas count again once they have caught up.' },
  { group: 'Partitions', id: 'rebuild', title: 'Rebuild replicas', fields: REPLICAS, isFinal: true,
    text: 'Deletes replicas, and copies them from the others.' },
  { group: 'Partitions', id: 'quorum', title: 'Change quorums',
    fields: [PARTITIONS, { name: 'write', label: 'Write quorum' }, { name: 'takeover', label: 'Takeover quorum', hint: 'as small as is safe', isOptional: true }],
    text: 'Sets the number of replicas that a write and a takeover need. A lower write quorum makes events less durable.' },
  { group: 'Partitions', id: 'split', title: 'Split a partition', fields: [PARTITION], isFinal: true,
    text: 'Ends a partition, and continues its keys in two new ones. Writes wait for a moment, and checkpoints stay valid.' },
  { group: 'Partitions', id: 'merge', title: 'Merge two partitions', fields: [{ ...PARTITIONS, hint: '4, 5' }], isFinal: true,
    text: 'Ends two partitions of a bucket, and continues their keys in a new one, on the nodes of the first.' },
  { group: 'Cluster', id: 'add', title: 'Add nodes', fields: [node('Nodes', 'nodes')],
    text: 'Gives running members their share of the replicas.' },
  { group: 'Cluster', id: 'replace', title: 'Replace a node', fields: [node('Old node'), node('New node', 'to')],
    text: 'Moves all replicas of a node, which may have failed, to a new member.' },
  { group: 'Cluster', id: 'remove', title: 'Remove nodes', fields: [node('Nodes', 'nodes')],
    text: 'Moves their replicas to the other nodes. Stop them only after "ridgeline layout --wait" has returned.' },
  { group: 'Cluster', id: 'move', title: 'Move a replica', fields: [PARTITION, node('From node'), node('To node', 'to')],
    text: 'Copies a replica to another node, and then deletes the old one.' },
  { group: 'Cluster', id: 'balance', title: 'Balance', fields: [],
    text: 'Spreads replicas and coordinators evenly, with as few moves as possible.' },
  { group: 'Cluster', id: 'upgrade', title: 'Finish an upgrade', fields: [], isFinal: true,
    text: 'Lets all logs use the newest version. The nodes cannot go back to an earlier release afterwards.' },
  { group: 'Last resort', id: 'skip', title: 'Skip an event', isFinal: true,
    fields: [PARTITION, { name: 'sequence', label: 'Sequence' }, REASON],
    text: 'Hides an event that consumers cannot process. They get a placeholder of type $skipped instead.' },
  { group: 'Last resort', id: 'recover', title: 'Recover a lost quorum', isFinal: true,
    fields: [PARTITIONS, { ...node('From node'), hint: 'the one with the best log', isOptional: true }, REASON],
    text: 'Can lose acknowledged events, unless the preview says that it loses nothing, as with one of two regions. If the missing nodes can be started, do that instead.' },
  { group: 'Last resort', id: 'rejoin', title: 'Rejoin after a recovery', fields: REPLICAS, isFinal: true,
    text: 'Deletes fenced replicas, so that their node copies the recovered partitions. Needs the role admin.' },
];

export function operations({ parameters, cluster, update }) {
  const operation = OPERATIONS.find(({ id }) => id === parameters.operation) ?? OPERATIONS[0];
  const action = actions('operation', { update });

  function dryRun(values) {
    if (values.partitions?.trim() === 'all') values.partitions = cluster.partitions.map((each) => partitionName(each.partition)).join();
    action.send({ ...values, operation: operation.id });
  }

  return () => html`
    <div class="operations">
      ${menu(operation, parameters.partitions ?? '')}
      <section class="card">
        <h2>${operation.title}</h2>
        <p>${operation.text}</p>
        <form @submit=${onSubmit(dryRun)} @input=${action.discard}>
          <fieldset ?disabled=${action.run.busy}>
            ${operation.fields.map((each) => input(each, parameters[each.name]))}
            <button id="dry-run" class=${action.run.result ? '' : 'primary'}>Dry run</button>
          </fieldset>
        </form>
        <datalist id="nodes">${cluster.nodes.map(({ name }) => html`<option value=${name}></option>`)}</datalist>
        ${action.outcome(operation)}
      </section>
    </div>`;
}

const menu = (current, partitions) => html`
  <nav aria-label="Operations">
    ${[...Map.groupBy(OPERATIONS, ({ group }) => group)].map(([group, members]) => html`
      <small>${group}</small>
      ${members.map(({ id, title }) => html`
        <a href=${link('operations', { operation: id, partitions })} aria-current=${id === current.id ? 'page' : nothing}>${title}</a>`)}`)}
  </nav>`;
