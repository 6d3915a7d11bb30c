// Prints the messages of an EventSource for each URL, and leaves reconnecting to it.
import { EventSource } from 'eventsource';

process.argv.slice(2).forEach((url, number) => {
  const source = new EventSource(url);
  source.addEventListener('caught-up', () => console.log(`${number} caught-up`));
  source.addEventListener('message', (message) => console.log(`${number} event ${JSON.parse(message.data).type}`));
});
