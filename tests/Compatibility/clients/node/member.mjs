// A member of a group until standard input ends: node member.mjs kafkajs|platformatic BOOTSTRAP TOPIC GROUP. Prints each value that it is handed.
import kafkajs from 'kafkajs'
import { Consumer, MessagesStreamModes, stringDeserializers } from '@platformatic/kafka'

const [library, bootstrap, topic, groupId] = process.argv.slice(2)
const stopped = new Promise(resolve => process.stdin.on('end', resolve).resume())

async function joinWithKafkajs () {
  const kafka = new kafkajs.Kafka({ clientId: library, brokers: [bootstrap], logLevel: kafkajs.logLevel.NOTHING })
  // Classic members need an assignor in common, and kafkajs has a name of its own for round robin.
  const roundRobin = options => ({ ...kafkajs.PartitionAssigners.roundRobin(options), name: 'roundrobin' })
  const consumer = kafka.consumer({
    groupId, partitionAssigners: [roundRobin], sessionTimeout: 10000, heartbeatInterval: 500, rebalanceTimeout: 10000
  })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => console.log(message.value.toString()) })
  await stopped
  await consumer.disconnect()
}

async function joinWithPlatformatic () {
  const consumer = new Consumer({
    clientId: library, bootstrapBrokers: [bootstrap], retries: 20, retryDelay: 100, groupId, groupProtocol: 'consumer', deserializers: stringDeserializers
  })
  const stream = await consumer.consume({ topics: [topic], mode: MessagesStreamModes.COMMITTED, fallbackMode: 'earliest', autocommit: 100, maxWaitTime: 250 })
  stream.on('data', message => console.log(message.value))
  await stopped
  await consumer.close(true)
}

await (library === 'kafkajs' ? joinWithKafkajs() : joinWithPlatformatic())
process.exit(0)
