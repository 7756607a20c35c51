/** Chooses the services that a store needs. */

import { type DescribedService, mentions, webPorts } from "./stack.ts";

/** Whether a service starts only after the one with this name, directly or through others. */
function waitsFor(service: DescribedService, name: string, services: readonly DescribedService[]): boolean {
  const awaited = new Set(service.needs);
  for (const one of awaited)
    for (const further of services.find((other) => other.name === one)?.needs ?? []) awaited.add(further);
  return awaited.has(name);
}

/**
 * `own`: the names of the store's servers and proxies. The result has those, what they depend on, the jobs that prepare them, and the
 * parts of the store that register with another part, as a storage node does with its master.
 */
export function neededBy(own: readonly string[], services: readonly DescribedService[]): string[] {
  const names = new Set(own);
  const front = services.filter(({ name }) => own.includes(name));
  const isNeeded = (service: DescribedService, kept: readonly DescribedService[]): boolean => {
    if (kept.some((one) => uses(one, service) && fits(service, one))) return true;
    const used = kept.filter((one) => mentions(service, one));
    if (used.length === 0 || service.isUnfit || service.isApplication) return false;
    // It belongs to the application, if that must run first.
    if (service.isJob !== false && service.needs.some((name) => !names.has(name) && !isJob(name))) return false;
    if (service.isJob ?? service.ports.length === 0) return true;
    // It may be a further server, which only a start can tell.
    if (front.some(({ ports }) => ports.some((port) => service.ports.includes(port) && !webPorts.includes(port)))) return true;
    if (kept.some(({ image }) => image === service.image)) return true;
    return service.hasVolume === true && !used.some((one) => front.includes(one));
  };
  // A store cannot need what waits for it. Its settings often have the application's name, as that of a database.
  const uses = (user: DescribedService, service: DescribedService): boolean =>
    user.needs.includes(service.name) || (!user.isJob && mentions(user, service) && !waitsFor(service, user.name, services));
  const isJob = (name: string): boolean => services.some((one) => one.name === name && one.isJob);
  // A name in a setting may be there by chance, but a service does not start without those that it waits for.
  const fits = (service: DescribedService, user: DescribedService): boolean =>
    !(service.isUnfit || (service.isApplication && mentions(service, user))) || user.needs.includes(service.name);
  for (let size = 0; size < names.size;) {
    size = names.size;
    const kept = services.filter(({ name }) => names.has(name));
    for (const service of services) if (!names.has(service.name) && isNeeded(service, kept)) names.add(service.name);
  }
  return [...new Set(services.map(({ name }) => name))].filter((name) => names.has(name));
}
