const isName = (text) => typeof text === 'string' && /^[a-z0-9]{1,40}$/.test(text);

/** Middleware that puts a valid order into `response.locals.order`, or responds with 400. */
export function checkOrder({ params: { id }, body: { customer, cents } = {} }, response, next) {
  if (isName(id) && isName(customer) && Number.isSafeInteger(cents) && cents > 0) {
    response.locals.order = { id, customer, cents };
    next();
  } else {
    response.status(400).send('Use a-z and 0-9 for id and customer, and whole cents above 0.\n');
  }
}

/** Serves an Express app on `PORT`, to this machine only. */
export function serve(app) {
  app.listen(process.env.PORT, '127.0.0.1', (error) => {
    if (error) throw error;
    console.log(`ready on http://localhost:${process.env.PORT}`);
  });
}
