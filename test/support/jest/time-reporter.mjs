/** A Jest reporter that says where the time went. */
import { relative } from 'node:path';

const SLOWEST = 20;

const table = (title, rows) => [
  title,
  ...rows.map(([name, seconds]) => `${seconds.toFixed(0).padStart(6)} s  ${name}`),
];
const longestFirst = (rows) => [...rows].sort(([, one], [, other]) => other - one);

/** Prints the seconds of each project and of the slowest files. Jest's own report has no projects. */
export default class TimeReporter {
  onRunComplete(_contexts, { testResults }) {
    const projects = new Map();
    const files = testResults.map(({ displayName, testFilePath, perfStats }) => {
      const [project, seconds] = [displayName?.name, perfStats.runtime / 1000];
      projects.set(project, (projects.get(project) ?? 0) + seconds);
      return [`${project} ${relative(process.cwd(), testFilePath)}`, seconds];
    });
    const lines = [
      ...table(
        'Projects (the sum of their files, which run side by side):',
        longestFirst(projects),
      ),
      ...table('Slowest files:', longestFirst(files).slice(0, SLOWEST)),
    ];
    if (files.length > 1) process.stdout.write(`\n${lines.join('\n')}\n`);
  }
}
