import { moduleNames } from '#model/module-names.js';
import type { ComposeFile } from './compose-file.js';
import { faultsOf, type Rule } from './rule.js';

/** The faults of the profile `split`. The gateway finds a module by the name of its service. */
export const splitFaults = ({ services }: ComposeFile): readonly string[] =>
  faultsOf(
    moduleNames.flatMap((name): readonly Rule[] => [
      [
        services[name]?.environment?.['MILLRACE_MODULES'] === name,
        `no container runs ${name} alone`,
      ],
      [services[name]?.profiles?.join() === 'split', `${name} starts without its profile`],
      [name in (services['gateway']?.depends_on ?? {}), `the gateway does not start ${name}`],
    ]),
  );
