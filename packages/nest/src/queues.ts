import { Millrace, type Queue, type QueueSettings } from '@millrace/client';
import { Inject, Module, type DynamicModule } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';

/** The injection token of a queue's handle, for example to replace it in a test. */
export const getQueueToken = (name: string): string => `MillraceQueue:${name}`;

/** Injects the handle of a queue that `MillraceModule.registerQueue` has registered. */
export const InjectQueue = (name: string): PropertyDecorator & ParameterDecorator =>
  Inject(getQueueToken(name));

@Module({})
class MillraceQueueModule {}

/** See `MillraceModule.registerQueue`. */
export function queueModule(name: string, settings?: QueueSettings): DynamicModule {
  const provide = getQueueToken(name);
  const useFactory = (millrace: Millrace, modules: ModulesContainer): Queue =>
    millrace.queue(name, registeredSettings(modules, name));
  return {
    module: MillraceQueueModule,
    global: true,
    providers: [
      { provide, inject: [Millrace, ModulesContainer], useFactory },
      { provide: settingsToken(name), useValue: settings ?? {} },
    ],
    exports: [provide],
  };
}

const settingsToken = (name: string): string => `MillraceQueueSettings:${name}`;

/** The settings with which a queue is registered; undefined: it is not registered. */
export function registeredSettings(
  modules: ModulesContainer,
  name: string,
): QueueSettings | undefined {
  const all = [...modules.values()].flatMap(
    ({ providers }) =>
      (providers.get(settingsToken(name))?.instance as QueueSettings | undefined) ?? [],
  );
  // As with BullMQ, other modules may register the name again, without settings.
  return all.length > 0 ? Object.assign({}, ...all) : undefined;
}
