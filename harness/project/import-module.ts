/** Imports a module by a computed address. The bundle is a script and cannot do that itself, so the build replaces this file. */

export const importModule = (address: string): Promise<unknown> => import(address);
