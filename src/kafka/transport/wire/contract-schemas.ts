import { isUtf8 } from 'node:buffer';
import type { ErrorObject } from 'ajv/dist/2020.js';

import type { JsonSchema, RequestContract } from '#kafka/contracts/contract.js';
import { parseJsonBody } from '#lib/http/body-parsers.js';
import {
  BodyNotJson,
  BodyNotUtf8,
  RequestInvalid,
  UnknownField,
} from '#lib/http/request-errors.js';
import { membersOf } from '#lib/json/json-members.js';
import { parseKeepingDigits } from '#lib/json/long-numbers.js';
import { validatorOf } from '#lib/json/schema-validator.js';
import { ContractViolated } from '../transport.errors.js';

/**
 * Checks a payload against a schema of its contract. Each schema is compiled once per process.
 * @throws ContractViolated with the path and the reason of the first error
 */
export function assertFits(contract: string, schema: JsonSchema, payload: unknown): void {
  const validate = validatorOf(schema);
  if (validate(payload)) return;
  const fault = validate.errors?.[0];
  const reason = `${fault?.instancePath || '/'} ${fault?.message ?? 'is wrong'}`;
  throw new ContractViolated(`The message does not fit ${contract}: ${reason}.`, {
    contract,
    path: fault?.instancePath ?? '',
    reason: fault?.message ?? '',
  });
}

/** Reads a record's value as JSON. @throws ContractViolated if there is none, or it is no JSON */
export function parseValue(contract: string, value: Buffer | null, keepsDigits = false): unknown {
  if (value === null) throw new ContractViolated(`A message of ${contract} has no value.`);
  try {
    return (keepsDigits ? parseKeepingDigits : JSON.parse)(value.toString('utf8'));
  } catch (cause) {
    throw new ContractViolated(`A message of ${contract} is not JSON.`, { contract }, { cause });
  }
}

/** Only definitions must not have keys such as `__proto__`: the data of an event may. */
function parseCommand(contract: RequestContract<unknown, unknown>, value: Buffer): unknown {
  const { exactNumbers, unparsed } = contract;
  if (exactNumbers) return parseJsonBody(value, { exactNumbers });
  if (!isUtf8(value)) throw new BodyNotUtf8('The command is not valid UTF-8.');
  const members = unparsed === undefined ? undefined : membersOf(value);
  if (members !== undefined)
    return Object.fromEntries(
      members.map((member) => [
        member.name,
        member.name === unparsed ? member.bytes : member.value,
      ]),
    );
  try {
    return (contract.keepsDigits ? parseKeepingDigits : JSON.parse)(value.toString('utf8'));
  } catch (cause) {
    throw new BodyNotJson('The command is not valid JSON.', {}, { cause });
  }
}

function commandFault({ instancePath, params, message }: ErrorObject): Error {
  const { additionalProperty, missingProperty } = params as Record<string, string | undefined>;
  const steps = [...instancePath.split('/').slice(1), additionalProperty ?? missingProperty];
  const path = steps.filter((step) => step !== undefined).join('.');
  if (additionalProperty !== undefined) return new UnknownField([path]);
  const text = `${path || 'The command'} ${missingProperty === undefined ? message : 'is missing'}`;
  return new RequestInvalid(text, [{ path, message: text }]);
}

/**
 * Reads and checks the payload of a request. A public command has the errors of a REST request.
 * @throws ContractViolated for an internal request
 * @throws BodyNotUtf8, BodyNotJson, ForbiddenKey, UnknownField, RequestInvalid for a command
 */
export function payloadOf(
  contract: RequestContract<unknown, unknown>,
  value: Buffer | null,
): unknown {
  if (contract.access === 'internal') {
    const payload = parseValue(contract.name, value, contract.keepsDigits);
    assertFits(contract.name, contract.schema, payload);
    return payload;
  }
  const payload = value === null ? undefined : parseCommand(contract, value);
  const validate = validatorOf(contract.checkedSchema ?? contract.schema);
  if (!validate(payload)) throw commandFault(validate.errors![0]!);
  return payload;
}
