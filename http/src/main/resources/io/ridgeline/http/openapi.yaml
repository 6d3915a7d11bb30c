openapi: 3.1.0
info:
  title: Ridgeline
  version: "1"
  description: >-
    Append events to streams, read them, subscribe to them, and handle them in consumer groups. Every node serves every
    request. Requests with unknown parameters or fields are refused. Responses may get further fields, and problems
    further codes.
  license: { name: Apache 2.0, identifier: Apache-2.0 }
servers:
  - url: /
security:
  - token: []
  - {}

paths:
  /v1/streams:
    get:
      operationId: listStreams
      summary: List streams by name
      description: Needs the role operator. The list can lag behind the latest writes.
      parameters:
        - { name: prefix, in: query, description: The beginning of their names., schema: { type: string } }
        - { name: pageToken, in: query, description: The nextPageToken of the page before., schema: { type: string } }
        - { name: limit, in: query, schema: { type: integer, maximum: 1000, default: 100 } }
      responses:
        "200":
          description: A page, which can be short or empty even if more follow.
          content:
            application/json: { schema: { $ref: "#/components/schemas/StreamPage" } }
        default: { $ref: "#/components/responses/Problem" }

  /v1/streams/{stream}:
    parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/partitionKey"
    post:
      operationId: appendToStream
      summary: Append events to a stream
      description: Appends all events or none. Needs the role writer.
      parameters:
        - $ref: "#/components/parameters/expect"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/ifNoneMatch"
        - $ref: "#/components/parameters/idempotencyKey"
      requestBody: { $ref: "#/components/requestBodies/Events" }
      responses:
        "201":
          description: The events are on disk on a quorum.
          headers:
            ETag: { $ref: "#/components/headers/ETag" }
          content:
            application/json: { schema: { $ref: "#/components/schemas/Appended" } }
        default: { $ref: "#/components/responses/Problem" }
    get:
      operationId: readStream
      summary: Read a stream, or subscribe to it
      description: >-
        Needs the role reader. A read has an ETag, and fails with 404 if the stream has never had events, and with 410 if
        it has a tombstone; none of this applies to consistency=local.
      parameters:
        - name: from
          in: query
          description: The first version to return; start; or end, for a subscription or a backward read.
          schema: { type: [integer, string] }
        - $ref: "#/components/parameters/afterPosition"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/direction"
        - $ref: "#/components/parameters/consistency"
        - $ref: "#/components/parameters/prefix"
        - $ref: "#/components/parameters/type"
        - $ref: "#/components/parameters/tag"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/streamPattern"
        - $ref: "#/components/parameters/typePattern"
        - $ref: "#/components/parameters/name"
        - $ref: "#/components/parameters/lastEventId"
        - $ref: "#/components/parameters/ifNoneMatch"
      responses:
        "200": { $ref: "#/components/responses/Events" }
        "304": { description: Nothing was appended since the ETag in If-None-Match. }
        default: { $ref: "#/components/responses/Problem" }
    head:
      operationId: getStreamVersion
      summary: Get the version of a stream
      description: Needs the role reader.
      responses:
        "200":
          description: The stream exists.
          headers:
            ETag: { $ref: "#/components/headers/ETag" }
        "404": { description: The stream has never had events. }
        "410": { description: The stream has a tombstone. }
        default: { description: Another problem. }
    delete:
      operationId: trimStream
      summary: Delete events of a stream for good
      description: >-
        Deletes all its events, unless upToVersion or keepLast is given. Its versions continue. Needs the role trimmer.
      parameters:
        - name: upToVersion
          in: query
          description: The last version to delete.
          schema: { type: integer, minimum: 0 }
        - name: keepLast
          in: query
          description: The number of the newest events to keep.
          schema: { type: integer, minimum: 0 }
        - name: tombstone
          in: query
          description: Also closes the stream, so that it never takes events again.
          schema: { type: boolean, default: false }
        - $ref: "#/components/parameters/expect"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/idempotencyKey"
      responses:
        "204": { description: The events are deleted. }
        default: { $ref: "#/components/responses/Problem" }

  /v1/streams/{stream}/metadata:
    parameters:
      - $ref: "#/components/parameters/stream"
      - $ref: "#/components/parameters/partitionKey"
    get:
      operationId: getStreamMetadata
      summary: Get the metadata of a stream
      description: Needs the role reader.
      parameters:
        - $ref: "#/components/parameters/ifNoneMatch"
      responses:
        "200":
          description: The metadata, with a version of its own; an empty object without an ETag if there is none.
          headers:
            ETag: { $ref: "#/components/headers/ETag" }
          content:
            application/json: { schema: { type: object, additionalProperties: true } }
        "304": { description: The metadata has the ETag in If-None-Match. }
        default: { $ref: "#/components/responses/Problem" }
    put:
      operationId: putStreamMetadata
      summary: Replace the metadata of a stream
      description: Conditions refer to the version of the metadata. Needs the role writer.
      parameters:
        - $ref: "#/components/parameters/expect"
        - $ref: "#/components/parameters/ifMatch"
        - $ref: "#/components/parameters/ifNoneMatch"
        - $ref: "#/components/parameters/idempotencyKey"
      requestBody:
        required: true
        content:
          application/json: { schema: { type: object, additionalProperties: true } }
      responses:
        "204":
          description: The metadata is stored.
          headers:
            ETag: { $ref: "#/components/headers/ETag" }
        default: { $ref: "#/components/responses/Problem" }

  /v1/keys/{partitionKey}:
    get:
      operationId: readKey
      summary: Read a query over a partition key, or subscribe to it
      description: The position of the result is for a condition of a transaction. Needs the role reader.
      parameters:
        - { name: partitionKey, in: path, required: true, schema: { type: string } }
        - name: from
          in: query
          description: A subscription from the end gets only new events.
          schema: { enum: [start, end] }
        - $ref: "#/components/parameters/afterPosition"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/consistency"
        - $ref: "#/components/parameters/prefix"
        - $ref: "#/components/parameters/type"
        - $ref: "#/components/parameters/tag"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/streamPattern"
        - $ref: "#/components/parameters/typePattern"
        - $ref: "#/components/parameters/name"
        - $ref: "#/components/parameters/lastEventId"
      responses:
        "200": { $ref: "#/components/responses/Events" }
        default: { $ref: "#/components/responses/Problem" }

  /v1/events:
    post:
      operationId: appendEvents
      summary: Append events that name their streams
      description: >-
        Appends all events or none, to at most 16 partition keys. The stream of a CloudEvent is its subject, or else its
        source. Needs the role writer.
      parameters:
        - $ref: "#/components/parameters/idempotencyKey"
      requestBody: { $ref: "#/components/requestBodies/Events" }
      responses:
        "201": { $ref: "#/components/responses/Appended" }
        default: { $ref: "#/components/responses/Problem" }
    get:
      operationId: readAll
      summary: Read all events in the cluster order, or subscribe to them
      description: Needs the role reader.
      parameters:
        - name: from
          in: query
          description: A commit time; start; or end, for a subscription or a backward read.
          schema: { type: string }
        - name: after
          in: query
          description: Continues at the checkpoint of a read, or the id of a server-sent event.
          schema: { type: string }
        - name: afterOrdinal
          in: query
          description: Continues after this ordinal, in the direction of the read. Unlike a checkpoint, it is not checked.
          schema: { $ref: "#/components/schemas/Ordinal" }
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/direction"
        - $ref: "#/components/parameters/prefix"
        - $ref: "#/components/parameters/type"
        - $ref: "#/components/parameters/tag"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/streamPattern"
        - $ref: "#/components/parameters/typePattern"
        - $ref: "#/components/parameters/name"
        - $ref: "#/components/parameters/lastEventId"
      responses:
        "200": { $ref: "#/components/responses/Events" }
        default: { $ref: "#/components/responses/Problem" }

  /v1/events/{id}:
    get:
      operationId: getEvent
      summary: Find an event by its id
      description: Needs the role reader.
      parameters:
        - { name: id, in: path, required: true, schema: { type: string, format: uuid } }
        - name: partitionKey
          in: query
          description: Without it, the node searches all partitions.
          schema: { type: string }
        - $ref: "#/components/parameters/consistency"
      responses:
        "200":
          description: The event.
          content:
            application/json: { schema: { $ref: "#/components/schemas/Event" } }
            application/cloudevents+json: { schema: { $ref: "#/components/schemas/CloudEvent" } }
        default: { $ref: "#/components/responses/Problem" }

  /v1/transactions:
    post:
      operationId: appendTransaction
      summary: Append events under conditions
      description: >-
        Appends all events if all conditions hold at one moment, over at most 16 partition keys. Needs the role writer.
      parameters:
        - $ref: "#/components/parameters/idempotencyKey"
      requestBody:
        required: true
        content:
          application/json: { schema: { $ref: "#/components/schemas/Transaction" } }
      responses:
        "201": { $ref: "#/components/responses/Appended" }
        default: { $ref: "#/components/responses/Problem" }

  /v1/groups/{group}:
    put:
      operationId: createGroup
      summary: Create a consumer group
      description: >-
        If the group exists with the same mode, source and filter, only its retries are changed. Needs the role reader or
        operator.
      parameters:
        - $ref: "#/components/parameters/group"
      requestBody:
        content:
          application/json: { schema: { $ref: "#/components/schemas/GroupDefinition" } }
      responses:
        "200":
          description: The group exists.
          content:
            application/json:
              schema:
                type: object
                required: [group, changed]
                properties:
                  group: { type: string }
                  changed: { type: boolean }
        default: { $ref: "#/components/responses/Problem" }

  /v1/groups/{group}/members:
    post:
      operationId: joinGroup
      summary: Become a member of a group
      description: >-
        The member belongs to this user and this node. Its requests fail with ASSIGNMENT_LOST anywhere else, and once it
        has ended; join again then. Needs the role reader.
      parameters:
        - $ref: "#/components/parameters/group"
      requestBody:
        content:
          application/json: { schema: { $ref: "#/components/schemas/Join" } }
      responses:
        "201":
          description: The member has joined.
          content:
            application/json:
              schema:
                type: object
                required: [member, timeoutSeconds]
                properties:
                  member: { type: string }
                  timeoutSeconds: { type: integer }
        default: { $ref: "#/components/responses/Problem" }

  /v1/groups/{group}/members/{member}:
    delete:
      operationId: leaveGroup
      summary: Leave a group
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/member"
      responses:
        "204": { description: Its streams and unacknowledged events go to other members. }
        default: { $ref: "#/components/responses/Problem" }

  /v1/groups/{group}/members/{member}/fetch:
    post:
      operationId: fetchBatch
      summary: Wait for the next batch
      description: The events of a batch that was not acknowledged come again.
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/member"
        - { name: waitSeconds, in: query, schema: { type: integer, minimum: 0, maximum: 60, default: 20 } }
      responses:
        "200":
          description: Events to handle one after the other.
          content:
            application/json: { schema: { $ref: "#/components/schemas/Batch" } }
        "204": { description: There were none in that time. }
        default: { $ref: "#/components/responses/Problem" }

  /v1/groups/{group}/members/{member}/ack:
    post:
      operationId: acknowledgeBatch
      summary: End a batch
      description: Events that are neither handled nor failed come again. A repeat has no effect.
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/member"
      requestBody:
        required: true
        content:
          application/json: { schema: { $ref: "#/components/schemas/Ack" } }
      responses:
        "204": { description: "The node has taken it. After a failure, events can still come again." }
        default: { $ref: "#/components/responses/Problem" }

  /v1/openapi.yaml:
    get:
      operationId: getOpenApi
      summary: Get this document
      responses:
        "200":
          description: This document.
          content:
            application/yaml: { schema: { type: string } }
        default: { $ref: "#/components/responses/Problem" }

components:
  securitySchemes:
    token: { type: http, scheme: bearer, description: Needed if the node has logins. }

  headers:
    ETag:
      description: The version of the last event of a stream, in double quotes.
      schema: { type: string }

  parameters:
    stream:
      name: stream
      in: path
      required: true
      description: Its name, percent-encoded. Write the names . and .. as $. and $..
      schema: { type: string }
    partitionKey:
      name: partitionKey
      in: query
      description: The partition key of the stream; by default its name.
      schema: { type: string }
    group: { name: group, in: path, required: true, schema: { type: string } }
    member: { name: member, in: path, required: true, schema: { type: string } }
    expect: { name: expect, in: query, schema: { $ref: "#/components/schemas/Expect" } }
    ifMatch:
      name: If-Match
      in: header
      description: Instead of expect, the ETag of the stream, or * if it must exist.
      schema: { type: string }
    ifNoneMatch:
      name: If-None-Match
      in: header
      description: For a write, * if the stream must be new. For a read, a known ETag.
      schema: { type: string }
    idempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        Makes the request safe to repeat, at any node and at any time. Events without an id get one from this key, the user
        and their partition key. With other events under that partition key, the request fails with 422.
      schema: { type: string, minLength: 1, maxLength: 255 }
    lastEventId:
      name: Last-Event-ID
      in: header
      description: Continues a subscription after this server-sent event, whatever start the URL has.
      schema: { type: string }
    afterPosition:
      name: after
      in: query
      description: Continues after a position, such as the id of a server-sent event.
      schema: { type: string }
    limit:
      name: limit
      in: query
      description: The maximum number of events of a read; by default, there is none.
      schema: { type: integer, minimum: 0 }
    direction: { name: direction, in: query, schema: { enum: [forward, backward], default: forward } }
    consistency:
      name: consistency
      in: query
      description: A local read needs no quorum, and can miss acknowledged events.
      schema: { enum: [linearizable, local], default: linearizable }
    prefix:
      name: prefix
      in: query
      description: The name of the stream begins with one of these.
      schema: { type: array, items: { type: string } }
    type:
      name: type
      in: query
      description: The type is one of these.
      schema: { type: array, items: { type: string } }
    tag:
      name: tag
      in: query
      description: The event has all of these tags, each written as KEY=VALUE.
      schema: { type: array, items: { type: string } }
    query:
      name: query
      in: query
      description: The event matches this Query, written as JSON.
      schema: { type: string }
    streamPattern:
      name: streamPattern
      in: query
      description: A part of the name of the stream matches this regular expression (RE2).
      schema: { type: string }
    typePattern:
      name: typePattern
      in: query
      description: A part of the type matches this regular expression (RE2).
      schema: { type: string }
    name:
      name: name
      in: query
      description: The name under which operators see a subscription.
      schema: { type: string, maxLength: 100 }

  requestBodies:
    Events:
      required: true
      description: With ce- headers, the body is the data of a CloudEvent in its binary mode, and can have any type.
      content:
        application/json:
          schema:
            oneOf:
              - $ref: "#/components/schemas/NewEvent"
              - { type: array, items: { $ref: "#/components/schemas/NewEvent" } }
        application/x-ndjson: { schema: { type: string, description: A NewEvent on each line. } }
        application/jsonl: { schema: { type: string, description: A NewEvent on each line. } }
        application/cloudevents+json: { schema: { $ref: "#/components/schemas/CloudEvent" } }
        application/cloudevents-batch+json:
          schema: { type: array, items: { $ref: "#/components/schemas/CloudEvent" } }

  responses:
    Appended:
      description: The events are on disk on a quorum.
      content:
        application/json: { schema: { $ref: "#/components/schemas/Appended" } }
    Events:
      description: >-
        The events, in the form that Accept asks for. If an error occurs after the body has begun, a Problem follows, and
        the response is broken off.
      headers:
        ETag: { $ref: "#/components/headers/ETag" }
      content:
        application/json: { schema: { $ref: "#/components/schemas/Events" } }
        application/x-ndjson: { schema: { type: string, description: An Event on each line. } }
        application/jsonl: { schema: { type: string, description: An Event on each line. } }
        application/cloudevents-batch+json:
          schema: { type: array, items: { $ref: "#/components/schemas/CloudEvent" } }
        text/event-stream:
          schema:
            type: string
            description: >-
              A subscription. Each message without a name has an Event; those named caught-up and checkpoint only move the
              id; one named problem has a Problem.
    Problem:
      description: After 500 and 504, a write may have happened; after any other status, it has not.
      headers:
        Retry-After:
          description: The seconds after which the same request may succeed.
          schema: { type: integer }
      content:
        application/problem+json: { schema: { $ref: "#/components/schemas/Problem" } }

  schemas:
    Ordinal:
      type: string
      pattern: "^[0-9]+$"
      description: A place in the cluster order. It has 63 bits, which JavaScript would round.
    Expect:
      description: The version of the last event, or a state of the stream. Trimmed events count for none and exists.
      oneOf:
        - { type: integer, minimum: 0 }
        - enum: [any, none, exists, empty, not-empty]
    Tags:
      type: object
      description: A value for each key, or several.
      additionalProperties:
        oneOf:
          - type: string
          - { type: array, items: { type: string } }
    NewEvent:
      type: object
      description: The fields that only an Event has are ignored, so an export can be appended.
      required: [type]
      properties:
        id: { type: string, format: uuid, description: A repeat with the same ids takes effect once. }
        stream: { type: string, description: Needed unless the URL names the stream. }
        partitionKey: { type: string, description: Missing if it is the stream. }
        type: { type: string }
        contentType: { type: string, description: Missing for JSON. }
        data: { description: "Any JSON, which is kept as it is written." }
        dataText: { type: string, description: "Data that is not JSON, or the exact form of JSON over several lines." }
        dataBase64: { type: string, contentEncoding: base64, description: Data that is not text. }
        metadata: { description: Like data. }
        metadataText: { type: string }
        metadataBase64: { type: string, contentEncoding: base64 }
        tags: { $ref: "#/components/schemas/Tags" }
        timestamp: { type: string, format: date-time, description: When it happened; by default when it arrives. }
        schemaId: { type: integer, minimum: 0 }
    Event:
      allOf:
        - $ref: "#/components/schemas/NewEvent"
        - type: object
          required: [id, stream, version, partition, sequence, ordinal, tags, timestamp]
          properties:
            id: { type: string, format: uuid }
            stream: { type: string }
            version: { type: integer, description: "The place in the stream, from 0." }
            partition: { type: integer }
            sequence: { type: integer, description: "The place in the partition, from 0." }
            ordinal: { $ref: "#/components/schemas/Ordinal" }
            commitTime: { type: string, format: date-time }
            tags: { $ref: "#/components/schemas/Tags" }
            timestamp: { type: string, format: date-time }
    CloudEvent:
      type: object
      required: [specversion, id, source, type]
      additionalProperties: true
      properties:
        specversion: { const: "1.0" }
        id: { type: string }
        source: { type: string }
        type: { type: string }
        subject: { type: string }
        time: { type: string, format: date-time }
        datacontenttype: { type: string }
        data: {}
        data_base64: { type: string, contentEncoding: base64 }
        ridgelineordinal: { $ref: "#/components/schemas/Ordinal" }
        ridgelineversion: { type: string, description: "In responses, the place in the stream." }
    Events:
      type: object
      required: [events]
      properties:
        events: { type: array, items: { $ref: "#/components/schemas/Event" } }
        checkpoint: { type: string, description: "From /v1/events: the place after these events." }
        position: { type: string, description: "From /v1/keys: the end of the range that was searched." }
    Appended:
      type: object
      required: [streams, events, duplicate, ordinal, position]
      properties:
        streams:
          type: array
          items:
            type: object
            required: [stream, partitionKey, firstVersion, lastVersion]
            properties:
              stream: { type: string }
              partitionKey: { type: string }
              firstVersion: { type: integer }
              lastVersion: { type: integer }
        events: { type: array, items: { type: string, format: uuid }, description: "The ids, in their order." }
        duplicate: { type: boolean, description: Whether an earlier attempt has appended them. }
        ordinal: { $ref: "#/components/schemas/Ordinal" }
        position: { type: string, description: The position of the last event of each partition. }
    Query:
      type: array
      description: An event matches if it has one of the types and all the tags of an item.
      items:
        type: object
        properties:
          types: { type: array, items: { type: string } }
          tags: { $ref: "#/components/schemas/Tags" }
    Transaction:
      type: object
      required: [events]
      properties:
        events: { type: array, minItems: 1, items: { $ref: "#/components/schemas/NewEvent" } }
        conditions:
          type: array
          items:
            oneOf:
              - $ref: "#/components/schemas/StreamCondition"
              - $ref: "#/components/schemas/QueryCondition"
    StreamCondition:
      type: object
      required: [stream, expect]
      properties:
        stream: { type: string }
        partitionKey: { type: string }
        expect: { $ref: "#/components/schemas/Expect" }
    QueryCondition:
      type: object
      description: Holds if the partition key has no matching event after the position.
      required: [partitionKey, query]
      properties:
        partitionKey: { type: string }
        query: { $ref: "#/components/schemas/Query" }
        after: { type: string, description: The position of a read of the key; by default its beginning. }
    StreamPage:
      type: object
      required: [streams, nextPageToken]
      properties:
        streams:
          type: array
          items:
            type: object
            required: [stream, partitionKey, partition, lastVersion, events, lastChange]
            properties:
              stream: { type: string }
              partitionKey: { type: string }
              partition: { type: integer }
              lastVersion: { type: integer }
              events: { type: integer }
              lastChange: { type: string, format: date-time }
        nextPageToken: { type: [string, "null"] }
    GroupDefinition:
      type: object
      properties:
        mode:
          enum: [exclusive, shared]
          description: By default one member gets all events. In a shared group, each stream goes to one member.
        stream: { type: string, description: Selects one stream. }
        partitionKey: { type: string, description: Selects one partition key. }
        filter:
          type: object
          properties:
            prefixes: { type: array, items: { type: string } }
            types: { type: array, items: { type: string } }
            tags: { $ref: "#/components/schemas/Tags" }
            query: { $ref: "#/components/schemas/Query" }
            streamPattern: { type: string }
            typePattern: { type: string }
        from: { type: string, description: "A new group begins at start (the default), end, or a commit time." }
        after: { type: string, description: "Instead of from, a checkpoint of /v1/events." }
        attempts: { type: integer, minimum: 1, description: The failures of an event after which its stream is parked. }
        backoffMillis: { type: integer, minimum: 1, description: The pause after the first failure. }
        maxParked: { type: integer, minimum: 1, description: The number of parked streams at which the group stops. }
    Join:
      type: object
      properties:
        name: { type: string, maxLength: 100, description: The name under which operators see the member. }
        batchEvents: { type: integer, minimum: 1, maximum: 4096, description: The size of a batch; by default 100. }
        timeoutSeconds:
          type: integer
          minimum: 1
          maximum: 600
          description: The time without a request after which the member ends; by default 30.
    Batch:
      type: object
      required: [batch, generation, attempt, events]
      properties:
        batch: { type: string }
        generation: { type: integer, description: Higher for each later owner of a stream. }
        attempt: { type: integer, description: Above 1 for an event that has failed. }
        replayUntilOrdinal: { $ref: "#/components/schemas/Ordinal" }
        events: { type: array, items: { $ref: "#/components/schemas/Event" } }
    Ack:
      type: object
      required: [batch]
      properties:
        batch: { type: string }
        handled: { type: integer, minimum: 0, description: "The number of events, from the first on; by default all." }
        error: { type: string, description: The reason why the event after those has failed. }
    Problem:
      type: object
      required: [status, title, code, detail, details]
      properties:
        status: { type: integer }
        title: { type: string }
        code: { type: string, description: "The error code, such as VERSION_CONFLICT." }
        detail: { type: string, description: "What happened, and what to do next." }
        details: { type: object, additionalProperties: { type: string }, description: The metadata of the code. }
