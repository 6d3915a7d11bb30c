//! Makes the calls of ClientErrorsIT with the Rust client of KurrentDB. ClientCall describes the input and the output.

use kurrentdb::{
    AppendToStreamOptions, Client, DeleteStreamOptions, Error, EventData, ProjectionClient, StreamPosition, StreamState,
    SubscribeToAllOptions, SubscribeToStreamOptions, Subscription, SubscriptionFilter, TombstoneStreamOptions,
};
use serde_json::{Value, json};
use std::collections::HashMap;
use std::time::Duration;

struct Call(Value);

impl Call {
    fn text(&self, field: &str) -> &str {
        self.0[field].as_str().expect(field)
    }

    fn number(&self, field: &str) -> u64 {
        self.0[field].as_u64().expect(field)
    }

    fn state(&self) -> StreamState {
        match self.0["expected"].as_i64() {
            Some(-1) => StreamState::NoStream,
            Some(-2) => StreamState::Any,
            Some(-4) => StreamState::StreamExists,
            _ => StreamState::StreamRevision(self.number("expected")),
        }
    }

    fn events(&self) -> Vec<EventData> {
        let data: Value = serde_json::from_str(self.text("data")).expect("data");
        let event = EventData::json(self.text("type"), &data).expect("data");
        let ids = self.0["ids"].as_array().expect("ids").iter();
        ids.map(|id| event.clone().id(id.as_str().expect("id").parse().expect("id"))).collect()
    }

    fn answer(&self, outcome: &str, message: &str) {
        println!("{}", json!({"number": self.number("number"), "outcome": outcome, "message": message}));
    }

    async fn follow(&self, mut subscription: Subscription) -> kurrentdb::Result<()> {
        loop {
            subscription.next().await?;
            self.answer("event", "");
        }
    }

    async fn make(&self, client: Client) -> kurrentdb::Result<()> {
        let stream = self.0["streams"][0].as_str().expect("streams");
        let group = self.text("group");
        match self.text("operation") {
            "append" => {
                let options = AppendToStreamOptions::default().stream_state(self.state());
                client.append_to_stream(stream, &options, self.events()).await.map(drop)
            }
            "read" => {
                let mut read = client.read_stream(stream, &Default::default()).await?;
                while read.next().await?.is_some() {}
                Ok(())
            }
            "delete" => {
                let deadline = Duration::from_millis(self.number("deadlineMillis"));
                let options = DeleteStreamOptions::default().stream_state(self.state()).deadline(deadline);
                client.delete_stream(stream, &options).await.map(drop)
            }
            "tombstone" => {
                let options = TombstoneStreamOptions::default().stream_state(self.state());
                client.tombstone_stream(stream, &options).await.map(drop)
            }
            "subscribe" => {
                let options = SubscribeToStreamOptions::default().start_from(StreamPosition::Position(self.number("after")));
                self.follow(client.subscribe_to_stream(stream, &options).await).await
            }
            "subscribe-to-all" => {
                let options = SubscribeToAllOptions::default().filter(SubscriptionFilter::on_event_type().regex(self.text("regex")));
                self.follow(client.subscribe_to_all(&options).await).await
            }
            "create-group" => client.create_persistent_subscription(stream, group, &Default::default()).await,
            "delete-group" => client.delete_persistent_subscription(stream, group, &Default::default()).await,
            "consume" => {
                let mut subscription = client.subscribe_to_persistent_subscription(stream, group, &Default::default()).await?;
                loop {
                    subscription.next().await?;
                    self.answer("event", "");
                }
            }
            "create-projection" => ProjectionClient::from(client).create("projection", "fromAll()".into(), &Default::default()).await,
            other => Err(Error::IllegalStateError(format!("unknown operation {other}"))),
        }
    }

    async fn serve(self, client: Client) {
        match self.make(client).await {
            Ok(()) => self.answer("ok", ""),
            Err(Error::Grpc { code, message }) => self.answer(&format!("Grpc {code:?}"), &message),
            Err(Error::ServerError(message)) => self.answer("ServerError", &message),
            Err(Error::NotLeaderException(_)) => self.answer("NotLeaderException", ""),
            Err(error) => self.answer(&format!("{error:?}"), &error.to_string()),
        }
    }
}

#[tokio::main]
async fn main() {
    let mut clients = HashMap::new();
    for line in std::io::stdin().lines() {
        let call = Call(serde_json::from_str(&line.expect("input")).expect("a call"));
        let connect = || Client::new(call.text("url").parse().expect("url")).expect("a client");
        let client = clients.entry(call.text("url").to_owned()).or_insert_with(connect).clone();
        tokio::spawn(call.serve(client));
    }
}
