/**
 * `npm run generate` generates this file from the bodies of the API. Do not edit it.
 */
export const fileSchema: object = {
  "type": "object",
  "additionalProperties": false,
  "properties": {
    "owns": {
      "type": "object",
      "additionalProperties": false,
      "properties": {
        "topics": {
          "type": "array",
          "items": {
            "type": "string",
            "pattern": "^[\\w.-]*\\*?$",
            "minLength": 1
          }
        },
        "subscriptions": {
          "type": "array",
          "items": {
            "type": "string",
            "pattern": "^[\\w.-]*\\*?$",
            "minLength": 1
          }
        },
        "schedules": {
          "type": "array",
          "items": {
            "type": "string",
            "pattern": "^[\\w.-]*\\*?$",
            "minLength": 1
          }
        },
        "sources": {
          "type": "array",
          "items": {
            "type": "string",
            "pattern": "^[\\w.-]*\\*?$",
            "minLength": 1
          }
        }
      }
    },
    "topics": {
      "type": "object",
      "additionalProperties": {
        "type": [
          "object",
          "null"
        ],
        "additionalProperties": false,
        "properties": {
          "partitions": {
            "type": "integer",
            "minimum": 1,
            "maximum": 4096
          },
          "replicationFactor": {
            "type": "integer",
            "minimum": 1,
            "maximum": 32
          },
          "retentionSeconds": {
            "type": "integer",
            "minimum": -1,
            "maximum": 3153600000
          },
          "retentionBytes": {
            "type": "integer",
            "minimum": -1,
            "maximum": 9007199254740991
          },
          "checkSchemas": {
            "type": "boolean"
          },
          "enforceSchemas": {
            "type": "boolean"
          },
          "requireSchemas": {
            "type": "boolean"
          },
          "requireTenant": {
            "type": "boolean"
          },
          "openToTenants": {
            "type": "boolean"
          },
          "portal": {
            "type": "boolean"
          },
          "customerTransform": {
            "type": [
              "object",
              "null"
            ],
            "additionalProperties": false,
            "properties": {
              "omit": {
                "type": [
                  "array",
                  "null"
                ],
                "items": {
                  "type": "string"
                }
              },
              "keep": {
                "type": [
                  "array",
                  "null"
                ],
                "items": {
                  "type": "string"
                }
              }
            }
          },
          "decode": {
            "type": "string",
            "enum": [
              "none",
              "registry",
              "registry-values"
            ]
          },
          "cloudEventsHeaders": {
            "type": "string",
            "enum": [
              "check",
              "trust",
              "ignore"
            ]
          },
          "tenantFrom": {
            "type": [
              "object",
              "null"
            ],
            "additionalProperties": false,
            "minProperties": 1,
            "maxProperties": 1,
            "properties": {
              "header": {
                "type": "string"
              },
              "field": {
                "type": "string"
              }
            }
          },
          "typeFrom": {
            "type": [
              "object",
              "null"
            ],
            "additionalProperties": false,
            "minProperties": 1,
            "maxProperties": 1,
            "properties": {
              "header": {
                "type": "string"
              },
              "field": {
                "type": "string"
              }
            }
          },
          "maxEventBytes": {
            "type": "integer",
            "minimum": 1024,
            "maximum": 67108864
          },
          "deduplicationSeconds": {
            "type": "integer",
            "minimum": 0,
            "maximum": 604800
          },
          "force": {
            "type": "boolean"
          },
          "schemas": {
            "type": "object",
            "additionalProperties": {
              "type": "object",
              "additionalProperties": false,
              "properties": {
                "schema": {
                  "oneOf": [
                    {
                      "type": "object",
                      "additionalProperties": true
                    },
                    {
                      "type": "boolean"
                    }
                  ],
                  "description": "a JSON Schema: a mapping, true or false"
                },
                "compatibility": {
                  "type": "string",
                  "enum": [
                    "NONE",
                    "BACKWARD",
                    "BACKWARD_LENIENT",
                    "FORWARD",
                    "FULL"
                  ]
                },
                "description": {
                  "type": "string",
                  "maxLength": 4000,
                  "pattern": "^[^\\u0000]*$"
                },
                "examples": {
                  "type": "array",
                  "items": {},
                  "maxItems": 10
                },
                "deprecated": {
                  "type": "boolean"
                }
              }
            },
            "propertyNames": {
              "pattern": "^\\P{Cc}{1,256}$",
              "description": "an event type of 1 to 256 characters, or *"
            }
          }
        }
      },
      "propertyNames": {
        "pattern": "^(?!millrace\\.|__)(?!\\.{1,2}$)[A-Za-z0-9._-]{1,249}$",
        "description": "letters, digits, \".\", \"_\" and \"-\", and do not begin with \"millrace.\" or \"__\""
      }
    },
    "subscriptions": {
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "required": [
          "kind"
        ],
        "additionalProperties": false,
        "properties": {
          "topic": {
            "type": "string",
            "maxLength": 249
          },
          "topics": {
            "oneOf": [
              {
                "type": "array",
                "items": {
                  "type": "string",
                  "maxLength": 249
                },
                "minItems": 1,
                "maxItems": 32
              },
              {
                "type": "string",
                "enum": [
                  "portal"
                ]
              }
            ],
            "description": "a list of 1 to 32 topics, or portal"
          },
          "kind": {
            "type": "string",
            "enum": [
              "stream",
              "queue",
              "webhook",
              "batch"
            ]
          },
          "name": {
            "type": [
              "string",
              "null"
            ]
          },
          "filter": {
            "type": [
              "object",
              "null"
            ],
            "additionalProperties": true
          },
          "recordHeaders": {
            "type": [
              "array",
              "null"
            ],
            "items": {
              "type": "string"
            },
            "maxItems": 32
          },
          "tenant": {
            "type": [
              "string",
              "null"
            ]
          },
          "allTenants": {
            "type": [
              "boolean",
              "null"
            ]
          },
          "raw": {
            "type": [
              "boolean",
              "null"
            ]
          },
          "transform": {
            "type": [
              "object",
              "null"
            ],
            "additionalProperties": false,
            "properties": {
              "omit": {
                "type": [
                  "array",
                  "null"
                ],
                "items": {
                  "type": "string"
                }
              },
              "keep": {
                "type": [
                  "array",
                  "null"
                ],
                "items": {
                  "type": "string"
                }
              },
              "body": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": true
              }
            }
          },
          "deadLetterRetentionSeconds": {
            "type": [
              "integer",
              "null"
            ],
            "minimum": 1,
            "maximum": 315360000
          },
          "queue": {
            "type": [
              "object",
              "null"
            ],
            "additionalProperties": false,
            "properties": {
              "leaseSeconds": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 1,
                "maximum": 43200
              },
              "delaySeconds": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 0,
                "maximum": 604800
              },
              "ordering": {
                "type": [
                  "string",
                  "null"
                ],
                "enum": [
                  "none",
                  "key",
                  "partition",
                  "key-or-partition",
                  null
                ]
              },
              "priorities": {
                "type": [
                  "boolean",
                  "null"
                ]
              },
              "concurrency": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 1,
                "maximum": 100000
              },
              "maxPerSecond": {
                "type": [
                  "number",
                  "null"
                ],
                "minimum": 0.01,
                "maximum": 10000
              },
              "breakerThreshold": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 2,
                "maximum": 10000
              },
              "deadLetterTopic": {
                "type": [
                  "string",
                  "null"
                ],
                "pattern": "^(?!\\.{1,2}$)[A-Za-z0-9._-]{1,249}$"
              },
              "outcomeTopic": {
                "type": [
                  "string",
                  "null"
                ],
                "pattern": "^(?!\\.{1,2}$)[A-Za-z0-9._-]{1,249}$"
              },
              "shareOutcomes": {
                "type": [
                  "boolean",
                  "null"
                ]
              },
              "resultSeconds": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 1,
                "maximum": 604800
              },
              "maxResultBytes": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 1024,
                "maximum": 200000
              },
              "enforceSchemas": {
                "type": [
                  "boolean",
                  "null"
                ]
              },
              "payload": {
                "type": [
                  "string",
                  "null"
                ],
                "enum": [
                  "event",
                  "record",
                  null
                ]
              },
              "consumerGroup": {
                "type": [
                  "string",
                  "null"
                ],
                "minLength": 1,
                "maxLength": 255,
                "pattern": "^[ -~]+$"
              },
              "perTenant": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "concurrency": {
                    "type": [
                      "integer",
                      "null"
                    ],
                    "minimum": 1,
                    "maximum": 100000
                  },
                  "maxPerSecond": {
                    "type": [
                      "number",
                      "null"
                    ],
                    "minimum": 0.0001,
                    "maximum": 10000
                  }
                }
              },
              "perKey": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "concurrency": {
                    "type": [
                      "integer",
                      "null"
                    ],
                    "minimum": 1,
                    "maximum": 100000
                  },
                  "maxPerSecond": {
                    "type": [
                      "number",
                      "null"
                    ],
                    "minimum": 0.0001,
                    "maximum": 10000
                  }
                }
              },
              "debounce": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "seconds": {
                    "type": [
                      "number",
                      "null"
                    ],
                    "minimum": 0,
                    "maximum": 604800
                  },
                  "maxSeconds": {
                    "type": [
                      "number",
                      "null"
                    ],
                    "minimum": 0,
                    "maximum": 604800
                  }
                }
              },
              "retry": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "maxAttempts": {
                    "type": [
                      "integer",
                      "null"
                    ],
                    "minimum": 1,
                    "maximum": 1000
                  },
                  "backoffSeconds": {
                    "type": [
                      "array",
                      "null"
                    ],
                    "items": {
                      "type": "number",
                      "minimum": 0,
                      "maximum": 604800
                    },
                    "maxItems": 32
                  },
                  "maxLostLeases": {
                    "type": [
                      "integer",
                      "null"
                    ],
                    "minimum": 2,
                    "maximum": 1000
                  }
                }
              }
            }
          },
          "webhook": {
            "type": [
              "object",
              "null"
            ],
            "additionalProperties": false,
            "properties": {
              "url": {
                "type": "string",
                "format": "uri"
              },
              "ordering": {
                "type": [
                  "string",
                  "null"
                ],
                "enum": [
                  "none",
                  "key",
                  "partition",
                  "key-or-partition",
                  null
                ]
              },
              "concurrency": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 1,
                "maximum": 256
              },
              "maxPerSecond": {
                "type": [
                  "number",
                  "null"
                ],
                "minimum": 0.01,
                "maximum": 10000
              },
              "timeoutSeconds": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 1,
                "maximum": 60
              },
              "payload": {
                "type": [
                  "string",
                  "null"
                ],
                "enum": [
                  "standard",
                  "cloudevents-binary",
                  "cloudevents-structured",
                  null
                ]
              },
              "traceHeaders": {
                "type": [
                  "boolean",
                  "null"
                ]
              },
              "showInPortal": {
                "type": [
                  "boolean",
                  "null"
                ]
              },
              "perTenant": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "concurrency": {
                    "type": [
                      "integer",
                      "null"
                    ],
                    "minimum": 1,
                    "maximum": 100000
                  },
                  "maxPerSecond": {
                    "type": [
                      "number",
                      "null"
                    ],
                    "minimum": 0.0001,
                    "maximum": 10000
                  }
                }
              },
              "perKey": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "concurrency": {
                    "type": [
                      "integer",
                      "null"
                    ],
                    "minimum": 1,
                    "maximum": 100000
                  },
                  "maxPerSecond": {
                    "type": [
                      "number",
                      "null"
                    ],
                    "minimum": 0.0001,
                    "maximum": 10000
                  }
                }
              },
              "debounce": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "seconds": {
                    "type": [
                      "number",
                      "null"
                    ],
                    "minimum": 0,
                    "maximum": 604800
                  },
                  "maxSeconds": {
                    "type": [
                      "number",
                      "null"
                    ],
                    "minimum": 0,
                    "maximum": 604800
                  }
                }
              },
              "retry": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "maxAttempts": {
                    "type": "integer",
                    "minimum": 1,
                    "maximum": 33
                  },
                  "backoffSeconds": {
                    "type": [
                      "array",
                      "null"
                    ],
                    "items": {
                      "type": "integer",
                      "minimum": 0,
                      "maximum": 604800
                    },
                    "maxItems": 32
                  },
                  "jitter": {
                    "type": [
                      "number",
                      "null"
                    ],
                    "minimum": 0,
                    "maximum": 1
                  }
                }
              },
              "batch": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "maxEvents": {
                    "type": [
                      "integer",
                      "null"
                    ],
                    "minimum": 1,
                    "maximum": 1000
                  },
                  "maxBytes": {
                    "type": [
                      "integer",
                      "null"
                    ],
                    "minimum": 1024,
                    "maximum": 4194304
                  },
                  "maxSeconds": {
                    "type": [
                      "number",
                      "null"
                    ],
                    "minimum": 0,
                    "maximum": 300
                  }
                }
              },
              "headers": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": {
                  "type": "string"
                }
              },
              "oauth2": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "tokenUrl": {
                    "type": [
                      "string",
                      "null"
                    ],
                    "format": "uri"
                  },
                  "clientId": {
                    "type": [
                      "string",
                      "null"
                    ]
                  },
                  "authentication": {
                    "type": [
                      "string",
                      "null"
                    ],
                    "enum": [
                      "basic",
                      "body",
                      null
                    ]
                  },
                  "scope": {
                    "type": [
                      "string",
                      "null"
                    ]
                  },
                  "parameters": {
                    "type": [
                      "object",
                      "null"
                    ],
                    "additionalProperties": {
                      "type": "string"
                    }
                  },
                  "useClientCertificate": {
                    "type": [
                      "boolean",
                      "null"
                    ]
                  },
                  "clientSecret": {
                    "type": [
                      "string",
                      "null"
                    ]
                  }
                }
              },
              "clientCertificate": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "certificate": {
                    "type": [
                      "string",
                      "null"
                    ]
                  },
                  "ca": {
                    "type": [
                      "string",
                      "null"
                    ]
                  },
                  "subject": {
                    "type": [
                      "string",
                      "null"
                    ]
                  },
                  "expiresAt": {
                    "type": [
                      "string",
                      "null"
                    ],
                    "format": "date-time"
                  },
                  "key": {
                    "type": [
                      "string",
                      "null"
                    ]
                  }
                }
              },
              "secret": {
                "type": "string"
              }
            }
          },
          "batch": {
            "type": [
              "object",
              "null"
            ],
            "additionalProperties": false,
            "properties": {
              "maxEvents": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 1,
                "maximum": 10000000
              },
              "maxBytes": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 1024,
                "maximum": 268435456
              },
              "maxSeconds": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 1,
                "maximum": 86400
              },
              "files": {
                "type": [
                  "object",
                  "null"
                ],
                "additionalProperties": false,
                "properties": {
                  "url": {
                    "type": [
                      "string",
                      "null"
                    ],
                    "maxLength": 512
                  },
                  "format": {
                    "type": [
                      "string",
                      "null"
                    ],
                    "enum": [
                      "ndjson",
                      "parquet",
                      null
                    ]
                  },
                  "compression": {
                    "type": [
                      "string",
                      "null"
                    ],
                    "enum": [
                      "gzip",
                      "snappy",
                      "zstd",
                      null
                    ]
                  },
                  "partitionBy": {
                    "type": [
                      "string",
                      "null"
                    ],
                    "enum": [
                      "hour",
                      "day",
                      "none",
                      null
                    ]
                  },
                  "successMarker": {
                    "type": [
                      "boolean",
                      "null"
                    ]
                  },
                  "s3": {
                    "type": [
                      "object",
                      "null"
                    ],
                    "additionalProperties": false,
                    "properties": {
                      "endpoint": {
                        "type": [
                          "string",
                          "null"
                        ]
                      },
                      "region": {
                        "type": [
                          "string",
                          "null"
                        ]
                      },
                      "pathStyle": {
                        "type": [
                          "boolean",
                          "null"
                        ]
                      },
                      "machineRole": {
                        "type": [
                          "boolean",
                          "null"
                        ]
                      },
                      "accessKeyId": {
                        "type": [
                          "string",
                          "null"
                        ],
                        "maxLength": 256
                      },
                      "secretAccessKey": {
                        "type": [
                          "string",
                          "null"
                        ],
                        "maxLength": 256
                      },
                      "sessionToken": {
                        "type": [
                          "string",
                          "null"
                        ],
                        "maxLength": 8192
                      }
                    }
                  }
                }
              }
            }
          },
          "start": {
            "oneOf": [
              {
                "type": "string",
                "enum": [
                  "earliest",
                  "latest"
                ]
              },
              {
                "type": "object",
                "required": [
                  "time"
                ],
                "additionalProperties": false,
                "properties": {
                  "time": {
                    "type": "string",
                    "format": "date-time"
                  }
                }
              },
              {
                "type": "object",
                "required": [
                  "offsets"
                ],
                "additionalProperties": false,
                "properties": {
                  "offsets": {
                    "type": "object",
                    "additionalProperties": {
                      "type": "integer"
                    }
                  }
                }
              },
              {
                "type": "object",
                "required": [
                  "group"
                ],
                "additionalProperties": false,
                "properties": {
                  "group": {
                    "type": "string",
                    "minLength": 1,
                    "maxLength": 255,
                    "pattern": "^[ -~]+$"
                  },
                  "otherwise": {
                    "type": "string",
                    "enum": [
                      "earliest",
                      "latest"
                    ]
                  }
                }
              },
              {
                "type": "string",
                "enum": [
                  "resume"
                ]
              }
            ],
            "description": "earliest, latest, { time: RFC 3339 } or { offsets: { 0: 12 } }"
          }
        },
        "if": {
          "required": [
            "topics"
          ]
        },
        "else": {
          "required": [
            "topic"
          ]
        }
      },
      "propertyNames": {
        "pattern": "^[a-z0-9][a-z0-9._-]{0,63}$",
        "description": "1 to 64 of a-z, 0-9, \".\", \"_\" and \"-\", and begin with a letter or digit"
      }
    },
    "schedules": {
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "required": [
          "topic",
          "event"
        ],
        "additionalProperties": false,
        "properties": {
          "cron": {
            "type": "string"
          },
          "everySeconds": {
            "type": [
              "integer",
              "null"
            ],
            "minimum": 1,
            "maximum": 31536000
          },
          "topic": {
            "type": "string"
          },
          "event": {
            "type": "object",
            "additionalProperties": true
          },
          "timezone": {
            "type": [
              "string",
              "null"
            ],
            "maxLength": 64
          },
          "missed": {
            "type": [
              "string",
              "null"
            ],
            "enum": [
              "skip",
              "latest",
              "all",
              null
            ]
          }
        }
      },
      "propertyNames": {
        "pattern": "^[a-z0-9][a-z0-9._-]{0,63}$",
        "description": "1 to 64 of a-z, 0-9, \".\", \"_\" and \"-\", and begin with a letter or digit"
      }
    },
    "sources": {
      "type": "object",
      "additionalProperties": {
        "type": "object",
        "additionalProperties": false,
        "properties": {
          "name": {
            "type": [
              "string",
              "null"
            ]
          },
          "topic": {
            "type": "string",
            "maxLength": 256
          },
          "tenant": {
            "type": [
              "string",
              "null"
            ]
          },
          "provider": {
            "type": "string",
            "enum": [
              "stripe",
              "github",
              "shopify",
              "slack",
              "twilio",
              "paddle",
              "meta",
              "zoom",
              "bitbucket",
              "jira",
              "trello",
              "gitlab",
              "linear",
              "square",
              "razorpay",
              "hubspot",
              "sendgrid",
              "discord",
              "line",
              "standard",
              "hmac",
              "token"
            ]
          },
          "publicUrl": {
            "type": "string"
          },
          "toleranceSeconds": {
            "type": "integer"
          },
          "keepHeaders": {
            "type": "array",
            "items": {
              "type": "string"
            }
          },
          "idFrom": {
            "type": "string"
          },
          "typeFrom": {
            "type": "string"
          },
          "keyFrom": {
            "type": "string"
          },
          "tokenHeader": {
            "type": "string"
          },
          "verifyToken": {
            "type": "string"
          },
          "hmac": {
            "type": "object",
            "required": [
              "header"
            ],
            "properties": {
              "header": {
                "type": "string"
              },
              "prefix": {
                "type": "string"
              },
              "algorithm": {
                "type": "string",
                "enum": [
                  "sha1",
                  "sha256",
                  "sha512"
                ]
              },
              "encoding": {
                "type": "string",
                "enum": [
                  "hex",
                  "base64"
                ]
              },
              "secretEncoding": {
                "type": "string",
                "enum": [
                  "text",
                  "hex",
                  "base64"
                ]
              },
              "signedText": {
                "type": "string"
              },
              "timeFrom": {
                "type": "string"
              }
            },
            "additionalProperties": false
          },
          "maxBodyBytes": {
            "type": "integer",
            "minimum": 1024,
            "maximum": 16777216
          },
          "timeoutSeconds": {
            "type": "integer",
            "minimum": 1,
            "maximum": 25
          },
          "maxRequestsPerSecond": {
            "type": "integer",
            "minimum": 1,
            "maximum": 1000000
          },
          "secrets": {
            "type": "array",
            "items": {
              "type": "string"
            }
          }
        },
        "required": [
          "topic",
          "provider"
        ]
      },
      "propertyNames": {
        "pattern": "^[a-z0-9][a-z0-9._-]{0,63}$",
        "description": "1 to 64 of a-z, 0-9, \".\", \"_\" and \"-\", and begin with a letter or digit"
      }
    },
    "tenants": {
      "type": "object",
      "additionalProperties": {
        "type": [
          "object",
          "null"
        ],
        "additionalProperties": false,
        "properties": {
          "name": {
            "type": [
              "string",
              "null"
            ]
          },
          "metadata": {
            "type": [
              "object",
              "null"
            ],
            "additionalProperties": {
              "type": "string"
            }
          },
          "limits": {
            "type": [
              "object",
              "null"
            ],
            "additionalProperties": false,
            "properties": {
              "endpoints": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 0,
                "maximum": 1000000
              },
              "eventsPerSecond": {
                "type": [
                  "integer",
                  "null"
                ],
                "minimum": 1,
                "maximum": 1000000
              }
            }
          }
        }
      },
      "propertyNames": {
        "pattern": "^[^\\p{Cc}\\p{Cs}\\p{Noncharacter_Code_Point}]{1,256}$",
        "description": "1 to 256 characters"
      }
    }
  }
};
