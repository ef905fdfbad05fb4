/** Shows the instances of each service, and takes them out of service and back. */

import { Page, badge, matching, noneOf, readBelow } from '../applications.js';
import { Table, html, when } from '../components.js';
import { counted, number } from '../format.js';
import { confirmChange } from '../identity.js';

/** Each refresh reads every instance. */
export const reloadMillis = 5000;

const STATUSES = {
  UP: ['Up', 'good'],
  STARTING: ['Starting', 'warning'],
  DRAINING: ['Draining', 'warning'],
  OUT_OF_SERVICE: ['Out of service', 'error'],
};
const filter = { text: '' };

export const load = async (parameters) => ({ answer: await readBelow('services', parameters) });

const upOf = (service) => service.instances.filter((instance) => instance.status === 'UP');

function addressOf({ address, port, sslPort }) {
  const host = address?.includes(':') && !address.startsWith('[') ? `[${address}]` : address ?? '';
  return sslPort ? `${host}:${sslPort} (TLS)` : port ? `${host}:${port}` : host;
}

function servicesOf({ instances = [], vacant = [] }) {
  const byName = new Map(vacant.map((name) => [name, []]));
  instances.forEach((instance) => byName.set(instance.name, [...byName.get(instance.name) ?? [], instance]));
  return [...byName.keys()].sort().map((name) => ({ name, instances: byName.get(name) }));
}

export function View(page) {
  const services = servicesOf(page.answer);
  const down = services.filter((service) => upOf(service).length === 0).length;
  const shown = matching(services, filter, (service) => [service.name, ...service.instances.map(searchText)].join(' '));
  return html`
    <${Page} ...${page} title="Services" filter=${filter}
      summary="${counted(services.length, 'service')} with ${counted(page.answer.instances?.length, 'instance')}${down > 0 ? `. ${number(down)} without an instance that is up` : ''}.">
      ${shown.length === 0 ? html`<p class="quiet">${noneOf('services', services, page.answer)}</p>` : shown.map((service) => section(service, page.reload))}
    <//>`;
}

const searchText = (instance) => [instance.name, instance.id, addressOf(instance), ...Object.entries(instance.metadata).flat()].join(' ');

function section(service, reload) {
  const { name, instances } = service;
  const up = upOf(service).length;
  const action = (instance) => html`
    <button type="button" onClick=${() => switchInstance(service, instance, reload)}>${instance.status === 'OUT_OF_SERVICE' ? 'Put back…' : 'Take out…'}</button>`;
  return html`
    <section key=${name} class="service">
      <h2>${name} ${badge(`${up} of ${instances.length} up`, up === 0 ? 'error' : up < instances.length ? 'warning' : 'good')}</h2>
      <${Table} rows=${matching(instances, filter, searchText)} row=${(instance) => ({ key: instance.path })} empty="No instances are registered." columns=${[
        { title: 'Instance', wide: true, cell: (instance) => html`<a data-match href="#/tree?path=${encodeURIComponent(instance.path)}">${instance.id}</a>` },
        { title: 'Address', wide: true, cell: addressOf },
        { title: 'Status', cell: (instance) => badge(...STATUSES[instance.status] ?? [instance.status, 'warning']) },
        { title: 'Registered', cell: (instance) => (Number(instance.registrationTimeUTC) > 0 ? when(Number(instance.registrationTimeUTC)) : '–') },
        { title: 'Metadata', wide: true, cell: (instance) => Object.entries(instance.metadata).map(([key, value]) => html`<div><span class="quiet">${key}</span> ${value}</div>`) },
        { title: '', number: true, cell: action },
      ]} />
    </section>`;
}

function switchInstance(service, instance, done) {
  const back = instance.status === 'OUT_OF_SERVICE';
  const others = upOf(service).filter((other) => other !== instance).length;
  confirmChange({
    title: back ? 'Put this instance back in service?' : 'Take this instance out of service?',
    facts: [['Service', service.name], ['Instance', `${instance.id} at ${addressOf(instance)}`], ['Others up', number(others)]],
    children: !back && others === 0 && html`<p class="notice warning">No other instance is up, so calls to this service will fail.</p>`,
    consequences: back ? 'Load balancers send it requests again, as soon as it is ready.'
      : `Load balancers stop sending it requests, and it keeps running. This lasts until you put it back, or until it ${instance.ownedByBaton ? 'restarts' : 'reconnects'}.`,
    command: { name: 'set_in_service', parameters: { path: instance.path, in_service: back } },
    done,
  });
}
