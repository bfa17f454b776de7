import { AwaitedEvents, type Awaited } from '../waits/awaited-events.js';
import { AnswerWaits } from './answer-waits.js';

it('reads hinted statuses while that of a flood waits for the log', async () => {
  const awaited = new AwaitedEvents();
  const hint = (subscriptionUid: string) =>
    awaited.onHint(awaited.add({ subscriptionUid } as Awaited));
  const read = new Promise((resolve) => {
    async function statusesAt([wait]: Awaited[], putOff?: (wait: Awaited) => void) {
      if (wait!.subscriptionUid !== 'flooded') resolve(wait);
      else if (putOff) putOff(wait!);
      else await new Promise(() => hint('quiet'));
      return [];
    }
    void new AnswerWaits(
      {} as never,
      awaited,
      { statusesAt } as never,
      {} as never,
      { add() {} } as never,
    );
  });
  hint('flooded');
  expect(await read).toMatchObject({ subscriptionUid: 'quiet' });
});
