/** AWS JSON 1.0, with the error codes of the Query protocol: https://smithy.io/2.0/aws/protocols/ */
import { Logger } from '@nestjs/common';
import { isUtf8 } from 'node:buffer';

import { visibleError } from '#lib/http/problem.js';
import { validatorOf } from '#lib/json/schema-validator.js';
import { objectIn } from '../domain/json-object.js';
import { inputSchemas, requireBatch, type Action, type Input } from '../domain/requests.js';
import { HandleOutdated, invalid, missing, SqsError, translate } from '../domain/sqs.errors.js';

const ACTIONS = new Map(
  Object.keys(inputSchemas).map((name) => [`AmazonSQS.${name}`, name as Action]),
);

/** The action in the header X-Amz-Target; undefined: Millrace has none of that name. */
export const actionIn = (target = ''): Action | undefined => ACTIONS.get(target);

/** Reads and checks the body of a request. A member that is null counts as missing. @throws SqsError */
export function inputIn<Of extends Action>(action: Of, body: Buffer): Input<Of> {
  const input: Record<string, unknown> | undefined = isUtf8(body)
    ? objectIn(body.toString() || '{}')
    : undefined;
  if (input === undefined)
    throw new SqsError(
      'SerializationException',
      'The body is no JSON object in UTF-8, or has too many values.',
    );
  for (const name of Object.keys(input)) if (input[name] === null) delete input[name];
  const validate = validatorOf(inputSchemas[action]);
  if (validate(input)) return input as Input<Of>;
  const { keyword, params, instancePath, message } = validate.errors![0]!;
  if (keyword === 'required') throw missing(String(params['missingProperty']));
  throw invalid(`The parameter ${instancePath.slice(1, 512).replaceAll('/', '.')} ${message}.`);
}

/** Any error as a client may see it. It logs an unexpected one. */
export function sqsErrorOf(error: unknown): SqsError {
  if (error instanceof SqsError) return error;
  const visible = visibleError(error);
  if (visible.kind === 'internal') new Logger('SQS').error(error);
  return translate(visible);
}

/** For each entry of a request, the members of its response or its error. */
type Outcomes = Promise<readonly (object | Error)[]>;

/** The response of an action with one message. @throws its error */
export async function single(outcomes: Outcomes): Promise<object> {
  const outcome = (await outcomes)[0]!;
  if (outcome instanceof Error) throw outcome;
  return outcome;
}

/** Checks and runs a batch. @throws SqsError, also if an outage let none succeed: SDKs retry only then */
export async function batch<Entry extends { readonly Id: string }>(
  action: Action,
  { Entries = [] }: { readonly Entries?: readonly Entry[] },
  run: (entries: readonly Entry[]) => Outcomes,
): Promise<object> {
  requireBatch(action, Entries);
  const outcomes = (await run(Entries)).map((each) =>
    each instanceof Error ? sqsErrorOf(each instanceof HandleOutdated ? each.inBatch : each) : each,
  );
  const errors = outcomes.filter((each) => each instanceof SqsError);
  const outage = errors.find(({ isSenderFault }) => !isSenderFault);
  if (outage !== undefined && errors.length === outcomes.length) throw outage;
  const [Successful, Failed]: [object[], object[]] = [[], []];
  for (const [index, outcome] of outcomes.entries()) {
    const { Id } = Entries[index]!;
    if (outcome instanceof SqsError)
      Failed.push({
        Id,
        SenderFault: outcome.isSenderFault,
        Code: outcome.code,
        Message: outcome.message,
      });
    else Successful.push({ Id, ...outcome });
  }
  // As SQS does. Callers take the presence of `Failed` for a failure.
  return Failed.length > 0 ? { Successful, Failed } : { Successful };
}
