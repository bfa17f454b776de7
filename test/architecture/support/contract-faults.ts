import type { Contract } from '#kafka/contracts/contract.js';
import type { Source } from './sources.js';

/** A contract under the name by which code imports it. */
export interface NamedContract {
  readonly exportName: string;
  readonly contract: Contract;
}

const VERSIONED = /^[a-z]+(\.[a-z-]+)+\.v[1-9]\d*$/;

const mentions = (sources: readonly Source[], pattern: string): boolean =>
  sources.some(({ text }) => new RegExp(pattern).test(text));

interface Sides {
  readonly owner: readonly Source[];
  readonly others: readonly Source[];
  readonly tests: readonly Source[];
}

type Rule = readonly [holds: boolean, fault: string];

/**
 * Who must do what with a contract, as patterns over the source of both sides. `webhookRequests.gaps`
 * belongs to a group: the module hands the group to the kit or the engine, whose handlers answer.
 */
function sidesOf(name: string, contract: Contract, sides: Sides): readonly Rule[] {
  const { owner, others, tests } = sides;
  // Nest's client and server name a contract by its text.
  const isTested = mentions(tests, `\\b${name}\\b|'${contract.name}'`);
  switch (contract.kind) {
    case 'state':
      return [
        [mentions(owner, `publishState\\(\\s*${name}\\b`), 'its owner never publishes it'],
        [mentions([...owner, ...others], `InjectStateTable\\(${name}\\)`), 'nobody reads it'],
      ];
    case 'event':
      return [
        [mentions(owner, `\\b${name}\\b`), 'its owner never publishes it'],
        [
          mentions(others, `HandlesEvent\\(\\s*(\\[[^\\]]*)?\\b${name}\\b`) || isTested,
          'nobody handles it, and no test receives it',
        ],
      ];
    case 'report':
      return [
        [mentions(others, `ofReports\\(${name}\\)`), 'nobody sends it'],
        [mentions(owner, '\\bReportTopic\\b'), 'its owner never reads it'],
      ];
    case 'request': {
      const [group = name, member] = name.split('.');
      const sent = member === undefined ? name : `[^,]+\\.${member}`;
      const isSent = contract.broadcast
        ? mentions(
            [...owner, ...others],
            `((request|new SharedRates)\\(|sendItems\\([^,]+,)\\s*${sent}\\b`,
          )
        : mentions(others, `\\b${group}\\b`);
      return [
        [
          member === undefined
            ? mentions(
                owner,
                `(HandlesRequest|statusNoteHandlers)\\(${name}\\)|tenantDeletionHandlers\\(${name},`,
              )
            : mentions(owner, `requests: ${group}\\b`) &&
              mentions(others, `HandlesRequest\\(requests\\.${member}\\)`),
          'its owner never answers it',
        ],
        contract.access === 'internal'
          ? [isSent, 'no other module or process sends it']
          : [isTested, 'no test sends it'],
      ];
    }
  }
}

function missingSides({ exportName, contract }: NamedContract, sides: Sides): readonly string[] {
  return sidesOf(exportName, contract, sides)
    .filter(([holds]) => !holds)
    .map(([, fault]) => `${contract.name}: ${fault}`);
}

/**
 * What is wrong with the messages between modules: each needs an owner, a version, a producer and
 * a consumer (a command that other programs send: a test that sends it).
 */
export function contractFaults(
  contracts: readonly NamedContract[],
  sources: readonly Source[],
  tests: readonly Source[],
): readonly string[] {
  return contracts.flatMap((named) => {
    const { name, owner } = named.contract;
    const home = `src/modules/${owner}/`;
    const code = sources.filter(({ path }) => !path.startsWith('src/kafka/contracts/'));
    return [
      ...(VERSIONED.test(name) ? [] : [`${name}: has no version`]),
      ...(name.startsWith(`${owner}.`) ? [] : [`${name}: is not named after its owner ${owner}`]),
      ...missingSides(named, {
        owner: code.filter(({ path }) => path.startsWith(home)),
        others: code.filter(({ path }) => !path.startsWith(home)),
        tests,
      }),
    ];
  });
}
