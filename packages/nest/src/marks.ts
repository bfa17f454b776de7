import {
  INQUIRER,
  ModuleRef,
  REQUEST,
  type ContextId,
  type DiscoveryService,
  type ModulesContainer,
} from '@nestjs/core';

/** A decorated method of a provider or controller. */
export interface Marked<Mark> {
  readonly instance: object;
  /** The class if a module lists it, so that two modules count once. Otherwise the instance. */
  readonly identity: object;
  readonly method: string | symbol;
  /** `Class.method` */
  readonly name: string;
  /** What Nest knows about its provider. */
  readonly wrapper: Wrapper;
  /** Creates the instance in a new scope with this `REQUEST`; undefined: there is only one. */
  readonly resolve: ((request: unknown, scope: ContextId) => Promise<object>) | undefined;
  readonly mark: Mark;
}

type ByMethod<Mark> = ReadonlyMap<string | symbol, readonly Mark[]>;
type Wrapper = ReturnType<DiscoveryService['getProviders']>[number];

const wrappersIn = (modules: ModulesContainer): Wrapper[] =>
  [...modules.values()].flatMap(({ providers, controllers }) => [
    ...providers.values(),
    ...controllers.values(),
  ]);

const isSingleton = (wrapper: Wrapper): boolean =>
  wrapper.isDependencyTreeStatic() && !wrapper.isTransient;

/** Every application has Nest's own two. */
const isScopedFactory = (wrapper: Wrapper): boolean =>
  wrapper.isFactory &&
  !isSingleton(wrapper) &&
  wrapper.token !== REQUEST &&
  wrapper.token !== INQUIRER;

/** A scoped factory has made no instance yet, but its token may name the class. */
const instanceOf = (wrapper: Wrapper): object =>
  isScopedFactory(wrapper) && typeof wrapper.token === 'function'
    ? Object.create(wrapper.token.prototype ?? null)
    : wrapper.instance;

/** It asks the provider's own module, because others may use the same token. */
function resolve(
  { host, token }: Wrapper,
  request: unknown,
  contextId: ContextId,
): Promise<object> {
  const moduleRef = host!.getProviderByKey<ModuleRef>(ModuleRef).instance;
  moduleRef.registerRequestByContextId(request, contextId);
  return moduleRef.resolve(token, contextId, { strict: true });
}

/**
 * Remembers the methods that have one decorator. It marks the class, because another decorator may
 * replace the function. A subclass inherits a method's marks unless it gives that method its own.
 */
export class Marks<Mark> {
  private readonly byPrototype = new Map<object, ByMethod<Mark>>();

  add(prototype: object, method: string | symbol, mark: Mark): void {
    const own = new Map(this.byPrototype.get(prototype));
    this.byPrototype.set(prototype, own.set(method, [...(own.get(method) ?? []), mark]));
  }

  /** A decorator that adds the mark, and refuses a static method. @param name the decorator's */
  decorator(name: string, mark: Mark): MethodDecorator {
    return (prototype, method) => {
      if (typeof prototype === 'function')
        throw new TypeError(`@${name} cannot run the static method ${String(method)}.`);
      this.add(prototype, method, mark);
    };
  }

  /** The marked methods in an application. An instance with several tokens counts once. */
  findIn(modules: ModulesContainer): Marked<Mark>[] {
    const byInstance = new Map(
      wrappersIn(modules).map((wrapper) => [instanceOf(wrapper), wrapper]),
    );
    const listed = wrappersIn(modules).filter(({ token, metatype }) => token === metatype);
    return [...byInstance].flatMap(([instance, wrapper]) =>
      [...this.of(instance)].flatMap(([method, marks]) => {
        const name = `${instance.constructor.name}.${String(method)}`;
        return marks.map((mark): Marked<Mark> => ({
          instance,
          identity: listed.find((each) => each.instance === instance)?.metatype ?? instance,
          method,
          name,
          resolve: isSingleton(wrapper) ? undefined : (...scope) => resolve(wrapper, ...scope),
          wrapper,
          mark,
        }));
      }),
    );
  }

  /**
   * The names of the marked classes that `findIn` misses, if the application has a factory with
   * another scope than the default. Nobody knows at the start what such a factory returns.
   */
  perhapsHiddenIn(modules: ModulesContainer): string[] {
    if (!wrappersIn(modules).some(isScopedFactory)) return [];
    const found = this.findIn(modules);
    return [...this.byPrototype.keys()]
      .filter(({ constructor }) => !found.some(({ instance }) => instance instanceof constructor))
      .map(({ constructor }) => constructor.name);
  }

  private of(value: unknown): ByMethod<Mark> {
    if (typeof value !== 'object' || value === null) return new Map();
    const inherited = this.of(Object.getPrototypeOf(value));
    return new Map([...inherited, ...(this.byPrototype.get(value) ?? [])]);
  }
}
