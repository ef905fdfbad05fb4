import { COMMANDS } from './api.js';
import { word } from './format.js';

/** What every page needs to know about the ensemble: its name, and the commands that its servers support. */
export class Ensemble {
  /** @param about the response to the `about` command, or null if there has been none yet */
  constructor(about) {
    this.about = about;
  }

  get isKnown() {
    return this.about !== null;
  }

  get name() {
    return this.about ? this.about.name || nameOfHosts(this.about.hosts) : '';
  }

  /**
   * Returns a command line that reaches the same servers as this console.
   * @param command the words after `baton`, already quoted
   * @param admin the value for `--admin`, if any
   */
  shell(command, admin = this.about?.admin) {
    const { connect, tls } = this.about ?? {};
    const options = [connect && `--connect ${word(connect)}`, tls && '--tls', admin && `--admin ${word(admin)}`];
    return ['baton', ...options.filter(Boolean), command].join(' ');
  }

  /** Like `shell`, for a command that needs an admin port. A server's console names its own, which may be a tunnel. */
  adminShell(command) {
    return this.isOfServer ? this.shell(command, this.adminUrl) : this.shell(command);
  }

  /** Whether a server has served this page, rather than `baton console`. */
  get isOfServer() {
    return !this.supports('jobs');
  }

  /** The admin port that runs this console's commands, or null if `baton console` reaches none. */
  get adminUrl() {
    return this.isOfServer ? new URL(COMMANDS, location.href).href.replace(/\/commands$/, '') : this.about.admin_url;
  }

  supports(command) {
    return !this.about?.unsupported.includes(command);
  }

  /** Returns the response to an optional command, or null if it is unsupported or fails. */
  async readIfSupported(api, command) {
    return this.supports(command) ? api.readIfPossible(command) : null;
  }
}

/** Names an ensemble without a configured name after its Kubernetes Service and namespace, or else after its hosts. */
export function nameOfHosts(hosts) {
  const names = hosts.map((host) => /^[^.]+\.([^.]+\.[^.]+)\.svc(\.|$)/.exec(host)?.[1] ?? host);
  return [...new Set(names)].join(', ');
}
