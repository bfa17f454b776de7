import { keyOf, placesOf } from './graph.js';

it('keeps the arrows to different services in different lanes, outside all boxes', () => {
  const topics = Array.from({ length: 40 }, (_, at) => `topic:${at}`);
  const services = Array.from({ length: 8 }, (_, at) => `group:${at}`);
  const arrows = topics.flatMap((from, at) =>
    [...new Set([at % 8, at % 5])].map((reader) => ({ from, to: services[reader]! })),
  );
  const boxes = [...topics, ...services].map((id) => ({ id, width: 200, height: 24 }));
  const places = placesOf(boxes, arrows);
  const uprights = arrows.flatMap((arrow) => {
    const { path } = places.arrows.get(keyOf(arrow))!;
    let y = Number(/,([\d.]+)/.exec(path)![1]);
    return [...path.matchAll(/H([\d.]+)q([\d.]+),0 [\d.]+,(-?[\d.]+)V([\d.]+)/g)].map((turn) => {
      const [x, dx, dy, end] = turn.slice(1).map(Number) as [number, number, number, number];
      const [top, bottom] = [y, (y = end + dy)].sort((a, b) => a - b) as [number, number];
      return { to: arrow.to, x: x + dx, top, bottom };
    });
  });
  expect(uprights).toHaveLength(2 * arrows.length);
  const touching = uprights.filter((one) =>
    uprights.some(
      ({ to, x, top, bottom }) =>
        to !== one.to && Math.abs(x - one.x) < 8 && top <= one.bottom && one.top <= bottom,
    ),
  );
  expect(touching).toEqual([]);
  const lefts = [...places.corners.values()].map(({ x }) => x);
  expect(uprights.filter(({ x }) => lefts.some((left) => left <= x && x <= left + 200))).toEqual(
    [],
  );
});
