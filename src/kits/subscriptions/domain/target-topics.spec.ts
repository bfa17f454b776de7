import { outcomeTopicProblem } from './target-topics.js';

const omit = (...paths: string[]) => ({ omit: paths });
const keep = (...paths: string[]) => ({ keep: ['state', 'id', ...paths] });

describe('the outcome topic of a topic that hides fields', () => {
  it.each([
    [omit('a'), null, false],
    [omit('a'), omit('a'), false],
    [omit('a'), omit('/result/a'), true],
    [omit('a', 'b'), omit('result.a'), false],
    [omit('a'), omit('result', 'id'), false],
    [omit('a'), keep('result.b'), true],
    [omit('a'), keep('result'), false],
    [omit('a'), keep('result.a.b'), false],
    [omit('a*'), keep('result.ab'), false],
    [{ keep: ['a'] }, { keep: ['a'] }, false],
    [{ keep: ['a'] }, keep('result.a'), true],
    [{ keep: ['a'] }, keep('result.b'), false],
    [{ keep: ['a'] }, keep('result'), false],
    [{ keep: ['a'] }, omit('result.a'), false],
    [{ keep: ['a'] }, omit('result'), true],
  ])('for %j may have %j: %s', (from, to, isFit) => {
    const queue = { topic: 'jobs', tenant: null, settings: {} as never };
    const target = { name: 'ends', customerTransform: to } as never;
    const problem = outcomeTopicProblem(queue, { customerTransform: from }, target);
    expect(problem === undefined).toBe(isFit);
  });
});
