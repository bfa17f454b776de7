import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { keysConfig } from '#lib/config/keys.config.js';
import { keyRingOf } from '#lib/encryption/key-ring.js';
import { MetricsRegistry, showGauge } from '#lib/metrics/metrics-registry.js';

/** Shows a rotation of the encryption key that nobody has finished. */
@Injectable()
export class KeyGauge {
  constructor(
    @Inject(keysConfig.KEY) keys: ConfigType<typeof keysConfig>,
    metrics: MetricsRegistry,
  ) {
    const { length } = keyRingOf(keys);
    const help = 'Encryption keys that the process accepts: more than 1 during a rotation.';
    showGauge(metrics, 'millrace_encryption_keys', help, () => length);
  }
}
