import type { ModulesContainer } from '@nestjs/core';

/** A decorated method of a provider or controller. */
export interface Marked<Mark> {
  readonly instance: object;
  readonly method: string | symbol;
  /** `Class.method` */
  readonly name: string;
  /** Whether the application has exactly one instance. */
  readonly isSingleton: boolean;
  readonly mark: Mark;
}

type ByMethod<Mark> = ReadonlyMap<string | symbol, readonly Mark[]>;

/**
 * Remembers the methods that have one decorator. It marks the class, because another decorator may
 * replace the function. A subclass inherits a method's marks unless it gives that method its own.
 */
export class Marks<Mark> {
  private readonly byPrototype = new WeakMap<object, ByMethod<Mark>>();

  add(prototype: object, method: string | symbol, mark: Mark): void {
    const own = new Map(this.byPrototype.get(prototype));
    this.byPrototype.set(prototype, own.set(method, [...(own.get(method) ?? []), mark]));
  }

  /** The marked methods in an application. An instance with several tokens counts once. */
  findIn(modules: ModulesContainer): Marked<Mark>[] {
    const wrappers = [...modules.values()].flatMap(({ providers, controllers }) => [
      ...providers.values(),
      ...controllers.values(),
    ]);
    const byInstance = new Map(wrappers.map((wrapper) => [wrapper.instance as object, wrapper]));
    return [...byInstance].flatMap(([instance, wrapper]) =>
      [...this.of(instance)].flatMap(([method, marks]) => {
        const name = `${instance.constructor.name}.${String(method)}`;
        const isSingleton = wrapper.isDependencyTreeStatic() && !wrapper.isTransient;
        return marks.map((mark) => ({ instance, method, name, isSingleton, mark }));
      }),
    );
  }

  private of(value: unknown): ByMethod<Mark> {
    if (typeof value !== 'object' || value === null) return new Map();
    const inherited = this.of(Object.getPrototypeOf(value));
    return new Map([...inherited, ...(this.byPrototype.get(value) ?? [])]);
  }
}
