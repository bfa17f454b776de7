/** A whole program that verifies webhooks with a library of Standard Webhooks. */
export interface Receiver {
  readonly install: string;
  readonly code: string;
}

const NODE = `import express from 'express';
import { Webhook } from 'standardwebhooks';

const webhook = new Webhook(process.env.WEBHOOK_SECRET);
const app = express();

// The signature covers the exact bytes, so do not parse the body first.
const rawBody = express.raw({ type: '*/*', limit: '5mb' });

app.post('/webhooks', rawBody, (request, response) => {
  let event;
  try {
    event = webhook.verify(request.body, request.headers);
  } catch {
    return response.sendStatus(401);
  }
  // An event can arrive twice, with the same webhook-id.
  console.log(request.get('webhook-id'), event.type);
  response.sendStatus(204);
});

app.listen(process.env.PORT ?? 3000);
`;

const PYTHON = `import os

from flask import Flask, request
from standardwebhooks import Webhook, WebhookVerificationError

webhook = Webhook(os.environ["WEBHOOK_SECRET"])
app = Flask(__name__)


@app.post("/webhooks")
def receive():
    try:
        # The signature covers the exact bytes, so do not parse the body first.
        event = webhook.verify(request.get_data(), dict(request.headers))
    except (WebhookVerificationError, ValueError):
        return "", 401
    # An event can arrive twice, with the same webhook-id.
    print(request.headers["webhook-id"], event["type"])
    return "", 204


if __name__ == "__main__":
    app.run(port=3000)
`;

const GO = `package main

import (
	"io"
	"log"
	"net/http"
	"os"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

func main() {
	secret := os.Getenv("WEBHOOK_SECRET")
	webhook, err := standardwebhooks.NewWebhook(secret)
	if secret == "" || err != nil {
		log.Fatal("Set WEBHOOK_SECRET to the signing secret.")
	}
	http.HandleFunc("/webhooks", func(w http.ResponseWriter, r *http.Request) {
		// The signature covers the exact bytes, so do not parse the body first.
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 5<<20))
		if err != nil || webhook.Verify(body, r.Header) != nil {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		// An event can arrive twice, with the same webhook-id.
		log.Println(r.Header.Get("webhook-id"), string(body))
		w.WriteHeader(http.StatusNoContent)
	})
	log.Fatal(http.ListenAndServe(":3000", nil))
}
`;

/** Receivers by language. They read the secret from the environment, so nobody commits it. */
export const RECEIVERS = {
  'Node.js': { install: 'npm install express standardwebhooks', code: NODE },
  Python: { install: 'pip install flask standardwebhooks', code: PYTHON },
  Go: {
    install: 'go get github.com/standard-webhooks/standard-webhooks/libraries/go',
    code: GO,
  },
} satisfies Record<string, Receiver>;
