import { rm } from 'node:fs/promises';
import { Project } from './project.js';

/** A program that prints a text, and whether it runs from the bundle. */
const mainThatPrints = (text: string): string => `
  const origin = typeof __filename === 'undefined' ? 'dist' : 'bundle';
  process.stdout.write('${text} from ' + origin);
  export const started = Promise.resolve();
`;

describe('npm start', () => {
  let project: Project;

  beforeEach(async () => {
    project = await Project.create();
    await project.write('main.ts', mainThatPrints('one'));
    await project.write('platform/application.ts', 'export {};');
    await project.write('app.module.ts', 'export class AppModule { static compose() {} }');
    await project.write('model/module-names.ts', 'export const moduleNames = [];');
    await project.write('platform/backup/commands.ts', 'export {};');
    await project.write('modules/batches/pipeline/spool/encoder-thread.ts', 'process.exit();');
    await project.write('main.ts', 'process.exitCode = 0;', 'packages/broker');
    await project.build();
  });

  afterEach(() => rm(project.directory, { recursive: true, maxRetries: 5 }));

  it('runs the bundle, but never an old one', async () => {
    await project.build('bundle');
    expect(await project.run('start')).toBe('one from bundle');
    await project.write('main.ts', mainThatPrints('three'));
    expect(await project.run('start')).toMatch(/three from dist$/);
    await project.build('bundle');
    expect(await project.run('start')).toBe('three from bundle');
  });

  it('refuses options, which only `millrace serve` takes', async () => {
    await expect(project.run('start', '--port', '9000')).rejects.toThrow('takes no options');
    await project.build('bundle');
    expect(await project.run('serve', '--port', '9000')).toBe('one from bundle');
  });

  it.each(['packages/broker', 'packages/kafka-protocol'])(
    'compiles a change of %s, and leaves the old bundle',
    async (workspace) => {
      await project.build('bundle');
      await project.write('changed.ts', 'export const changed: number = 1;', workspace);
      expect(await project.run('start')).toMatch(/^Built \w+ in .*\none from dist$/);
      expect(await project.output('changed.js', workspace)).toContain('changed = 1');
    },
  );
});
