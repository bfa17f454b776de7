import { cruise, type ICruiseResult } from 'dependency-cruiser';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { boundaryRules } from '../boundary-rules.js';
import { CONSOLE_SOURCES, WORKSPACE_SOURCES } from './sources.js';

/** One import that a rule forbids. */
export interface Violation {
  readonly rule: string;
  readonly from: string;
  readonly to: string;
}

/**
 * Reads the imports (type-only ones too) of a tree that looks like this project.
 * @param root folder that holds `src`
 */
export async function violationsIn(root: string): Promise<readonly Violation[]> {
  const folders = ['src', CONSOLE_SOURCES, ...WORKSPACE_SOURCES].filter((path) =>
    existsSync(join(root, path)),
  );
  const { output } = await cruise(
    folders,
    {
      baseDir: root,
      validate: true,
      skipAnalysisNotInRules: true,
      ruleSet: { forbidden: [...boundaryRules] },
      tsPreCompilationDeps: true,
      doNotFollow: { path: 'node_modules' },
      enhancedResolveOptions: {
        extensions: ['.ts', '.tsx', '.js'],
        exportsFields: ['exports'],
        conditionNames: ['millrace-source', 'import', 'node', 'default'],
        mainFields: ['main'],
      },
    },
    // Otherwise each import of `./x.js` fails first, which takes most of the time.
    { extensionAlias: { '.js': ['.ts', '.tsx', '.js'] } } as Parameters<typeof cruise>[2],
  );
  const { summary } = output as ICruiseResult;
  if (summary.totalCruised === 0) throw new Error(`no source was read under ${root}`);
  return summary.violations.map(({ rule, from, to }) => ({ rule: rule.name, from, to }));
}
