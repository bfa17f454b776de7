import { Module, type DynamicModule } from '@nestjs/common';
import { ConfigModule, registerAs } from '@nestjs/config';
import { namespaces, type AppSettings, type Overrides } from './settings.js';
import type { Environment } from './variables.js';

type Factory = (env: Environment, overrides?: object) => object;

/**
 * Provides every namespace to all modules:
 * `@Inject(kafkaConfig.KEY) kafka: ConfigType<typeof kafkaConfig>`. See docs/design/foundations.md#settings.
 */
@Module({})
export class ConfigurationModule {
  /** Binds the namespaces to one application. It neither reads nor writes `process.env`. */
  static forRoot({ env = {}, ...overrides }: Partial<AppSettings>): DynamicModule {
    // The same name gives the same `KEY`.
    const load = Object.entries<Factory>(namespaces).map(([name, factory]) =>
      registerAs(name, () => factory(env, overrides[name as keyof Overrides])),
    );
    return {
      module: ConfigurationModule,
      imports: [
        ConfigModule.forRoot({
          isGlobal: true,
          load,
          // `loadEnvFile` has read it, because the platform needs it before Nest exists.
          ignoreEnvFile: true,
          validatePredefined: false,
          skipProcessEnv: true,
        }),
      ],
    };
  }
}
