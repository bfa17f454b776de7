/** Runs Nest's guards, interceptors and pipes, which it calls enhancers, around a `@QueueWorker`. */
import type { QueueMessage } from '@millrace/client';
import type { PipeTransform, Type } from '@nestjs/common';
import { ApplicationConfig, ContextIdFactory, ExternalContextCreator } from '@nestjs/core';

import { misconfigured } from '../errors.js';
import type { Marked } from '../marks.js';

const JOB_DATA = 'millrace:job-data';
/** The metadata of `@UseGuards`, `@UseInterceptors` and `@UsePipes`. */
const ENHANCERS = ['__guards__', '__interceptors__', '__pipes__'];
/** Nest's number for a request's body. `ValidationPipe` ignores the types that it does not know. */
const BODY = 3;
/** Exception filters turn errors into responses, which a job does not have. */
const KINDS = { guards: true, interceptors: true, filters: false };

type DataParameters = Record<string, { readonly index: number; readonly pipes: unknown[] }>;

/**
 * Gives a parameter of a `@QueueWorker` method the job's data, after it has passed these pipes and
 * those of the method and its class. The other parameters get the job and its context, in that order.
 * For a batch, it is the list of the jobs' data.
 */
export const JobData =
  (...pipes: (PipeTransform | Type<PipeTransform>)[]): ParameterDecorator =>
  ({ constructor }, method, index) => {
    const others: DataParameters = Reflect.getOwnMetadata(JOB_DATA, constructor, method!) ?? {};
    const all = { ...others, [`${BODY}:${index}`]: { index, pipes } };
    Reflect.defineMetadata(JOB_DATA, all, constructor, method!);
    // Nest creates the pipes that it finds in this metadata, which is that of a route's parameters.
    Reflect.defineMetadata('__routeArguments__', all, constructor, method!);
  };

const parametersOf = (
  { constructor }: object,
  method: string | symbol,
): DataParameters | undefined => Reflect.getMetadata(JOB_DATA, constructor, method);

/**
 * The enhancers of one method. Nest's own creator always adds the global ones, and finds no classes
 * for a controller, so this builds another around the application's container.
 */
export class Enhancers {
  private readonly creator: ExternalContextCreator;

  /**
   * @returns undefined if the method has no enhancer, so that it can be called directly
   * @throws MillraceError CLIENT.ARGUMENT_INVALID if Nest would silently leave one out
   */
  static of(
    marked: Marked<unknown>,
    nests: ExternalContextCreator,
    withGlobal: boolean,
  ): Enhancers | undefined {
    const { instance, method } = marked;
    const targets = [instance.constructor, Reflect.get(instance, method)];
    const parameters = Object.values(parametersOf(instance, method) ?? {});
    const own: unknown[] = [
      ...ENHANCERS.flatMap((key) =>
        targets.flatMap((each) => Reflect.getMetadata(key, each) ?? []),
      ),
      ...parameters.flatMap(({ pipes }) => pipes),
    ];
    for (const each of own)
      if (typeof each === 'function' && !marked.wrapper.host!.injectables.has(each))
        throw misconfigured(
          `Nest has not created ${each.name} for ${marked.name}. List the class itself among a module's providers, or pass an instance of ${each.name}.`,
        );
    const isNeeded = withGlobal || own.length + parameters.length > 0;
    return isNeeded ? new Enhancers(marked, nests, withGlobal) : undefined;
  }

  private constructor(
    private readonly marked: Marked<unknown>,
    nests: ExternalContextCreator,
    withGlobal: boolean,
  ) {
    const container = Reflect.get(nests, 'container');
    const global: ApplicationConfig = container.applicationConfig;
    const config = new ApplicationConfig();
    if (withGlobal) {
      const scoped = [
        global.getGlobalRequestGuards(),
        global.getGlobalRequestInterceptors(),
        global.getGlobalRequestPipes(),
      ];
      if (scoped.flat().length > 0)
        throw misconfigured(
          "globalEnhancers cannot apply request-scoped ones. Put them on the workers' classes instead.",
        );
      config.useGlobalGuards(...global.getGlobalGuards());
      config.useGlobalInterceptors(...global.getGlobalInterceptors());
      config.useGlobalPipes(...global.getGlobalPipes());
    }
    const own = Object.create(container, { applicationConfig: { value: config } });
    const moduleKey = (): string => marked.wrapper.host!.token;
    this.creator = Object.assign(ExternalContextCreator.fromContainer(own), {
      getContextModuleKey: moduleKey,
      getHostModuleKey: moduleKey,
    });
  }

  /**
   * Calls the method. Guards and interceptors see the type `millrace`, and the job and
   * its context as the arguments.
   */
  async call(job: QueueMessage | QueueMessage[], context: object): Promise<unknown> {
    const { method, wrapper, instance, resolve } = this.marked;
    const scope = resolve && ContextIdFactory.create();
    const target = resolve ? await resolve(job, scope!) : instance;
    const original = Reflect.get(target, method);
    const parameters = Object.values(parametersOf(target, method) ?? {});
    // Nest passes only the parameters that have decorators, and would send all others through the pipes.
    const callback = (...piped: unknown[]): unknown => {
      const all: unknown[] = [job, context];
      for (const { index } of parameters.toSorted((one, other) => one.index - other.index))
        all.splice(index, 0, piped[index]);
      return original.apply(target, all);
    };
    const decorated = Reflect.get(Object.getPrototypeOf(instance), method) ?? original;
    Object.defineProperty(callback, 'name', { value: decorated.name });
    for (const key of Reflect.getMetadataKeys(decorated))
      Reflect.defineMetadata(key, Reflect.getMetadata(key, decorated), callback);
    const data = {
      exchangeKeyForValue: (_: number, __: unknown, [first]: [typeof job]) =>
        Array.isArray(first) ? first.map((each) => each.data) : first.data,
    };
    const run = this.creator.create(
      target,
      callback,
      method as string,
      JOB_DATA,
      data,
      scope,
      wrapper.id,
      KINDS,
      'millrace',
    );
    return run(job, context);
  }
}
