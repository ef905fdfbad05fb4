/** Shows the instances of each service, and takes them out of service and back. */

import { Page, badge, filterChanges, noneOf, readBelow, textOf } from '../applications.js';
import { Table, html, matching, when } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { counted, number } from '../format.js';
import { usePage } from '../pages.js';
import { treeLink } from '../znodes.js';

/** Each refresh reads every instance. */
export const reloadMillis = 5000;

const STATUSES = {
  UP: ['Up', 'good'],
  STARTING: ['Starting', 'warning'],
  DRAINING: ['Draining', 'warning'],
  OUT_OF_SERVICE: ['Out of service', 'error'],
};

export const initialState = () => ({ filter: '' });

export const load = async ({ api, parameters, state }) => ({
  answer: await readBelow(api, 'services', parameters),
  // A filter must not hide the instance that a link has selected.
  changes: filterChanges(state, textOf(parameters.root, parameters.path)),
});

const upOf = (service) => service.instances.filter((instance) => instance.status === 'UP');

/** A client can store any status, even the name of an inherited property such as `constructor`. */
const statusOf = ({ status }) =>
  Object.hasOwn(STATUSES, status) ? STATUSES[status] : [status || 'Unknown', 'warning'];

function addressOf({ address, port, sslPort }) {
  const host = address?.includes(':') && !address.startsWith('[') ? `[${address}]` : (address ?? '');
  return sslPort ? `${host}:${sslPort} (TLS)` : port ? `${host}:${port}` : host;
}

function servicesOf({ instances = [], vacant = [] }) {
  const byName = new Map(vacant.map((name) => [name, []]));
  for (const instance of instances) {
    byName.set(instance.name, [...(byName.get(instance.name) ?? []), instance]);
  }
  return [...byName.keys()].sort().map((name) => ({ name, instances: byName.get(name) }));
}

export function View({ answer }) {
  const { filter } = usePage().state;
  const services = servicesOf(answer);
  const down = services.filter((service) => upOf(service).length === 0).length;
  const totals = `${counted(services.length, 'service')} with ${counted(answer.instances?.length, 'instance')}.`;
  const summary = down > 0 ? `${totals} ${number(down)} without an instance that is up.` : totals;
  const shown = matching(services, filter, (service) => textOf(service.name, service.instances.map(searchText)));
  return html`
    <${Page} title="Services" summary=${summary} answer=${answer}>
      ${shown.length === 0 && html`<p class="quiet">${noneOf('services', services, answer)}</p>`}
      ${shown.map((service) => html`<${Service} key=${service.name} service=${service} filter=${filter} />`)}
    <//>`;
}

function searchText(instance) {
  const metadata = Object.entries(instance.metadata).map((entry) => entry.join(' '));
  return textOf(instance.name, instance.id, instance.process, addressOf(instance), statusOf(instance)[0], metadata);
}

function Service({ service, filter }) {
  const { name, instances } = service;
  const selected = usePage().parameters.path;
  const up = upOf(service).length;
  const level = up === 0 ? 'error' : up < instances.length ? 'warning' : 'good';
  const columns = [
    { title: 'Instance', wide: true, cell: (instance) => html`<${Name} ...${instance} />` },
    { title: 'Address', wide: true, cell: addressOf },
    { title: 'Status', cell: (instance) => badge(...statusOf(instance)) },
    { title: 'Registered', cell: ({ registrationTimeUTC: time }) => (Number(time) === 0 ? '–' : when(Number(time))) },
    { title: 'Metadata', wide: true, cell: (instance) => html`<${Metadata} entries=${instance.metadata} />` },
    { title: '', number: true, cell: (instance) => html`<${SwitchButton} service=${service} instance=${instance} />` },
  ];
  return html`
    <section class="service">
      <h2>${name} ${badge(`${up} of ${instances.length} up`, level)}</h2>
      <${Table} rows=${matching(instances, filter, searchText)} columns=${columns}
        row=${(instance) => ({ key: instance.path, class: instance.path === selected ? 'chosen' : null })}
        empty="No instances are registered." />
    </section>`;
}

const Name = ({ path, id, process }) => html`
  <a data-match href=${treeLink(path)}>${id}</a>
  ${process && html`<div class="quiet" title="Host and process ID">${process}</div>`}`;

const Metadata = ({ entries }) =>
  Object.entries(entries).map(([key, value]) => html`<div><span class="quiet">${key}</span> ${value}</div>`);

function SwitchButton({ service, instance }) {
  const back = instance.status === 'OUT_OF_SERVICE';
  const question = () => switching(service, instance, back);
  return html`<${ChangeButton} question=${question}>${back ? 'Put back…' : 'Take out…'}<//>`;
}

function switching(service, instance, back) {
  const others = upOf(service).filter((other) => other !== instance).length;
  const until = `until you put it back, or until it ${instance.ownedByBaton ? 'restarts' : 'reconnects'}`;
  return {
    title: back ? 'Put this instance back in service?' : 'Take this instance out of service?',
    facts: [
      ['Service', service.name],
      ['Instance', `${instance.id} at ${addressOf(instance)}`],
      ['Others up', number(others)],
    ],
    children:
      !back &&
      others === 0 &&
      html`<p class="notice warning">No other instance is up, so calls to this service will fail.</p>`,
    consequences: back
      ? 'Load balancers send it requests again, as soon as it is ready.'
      : `Load balancers stop sending it requests, and it keeps running. This lasts ${until}.`,
    command: {
      name: 'set_in_service',
      parameters: { path: instance.path, registration: instance.registration, in_service: back },
    },
  };
}
