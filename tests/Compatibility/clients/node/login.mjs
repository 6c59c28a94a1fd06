// Logs in with kafkajs and @platformatic/kafka in each way that a file describes. Prints what came of it as one line of JSON.
import { readFileSync } from 'node:fs'
import kafkajs from 'kafkajs'
import { Admin } from '@platformatic/kafka'

// @platformatic/kafka also throws where nobody can catch it when a node closes a connection.
process.on('uncaughtException', () => {})

const ways = JSON.parse(readFileSync(process.argv[2], 'utf8'))

function tls ({ protocol, authority, certificate }) {
  if (!protocol.endsWith('SSL')) return undefined
  const own = certificate && readFileSync(certificate, 'utf8')
  return { ca: [readFileSync(authority, 'utf8')], cert: own, key: own }
}

const clients = {
  async kafkajs (way) {
    const mechanism = way.mechanism?.toLowerCase()
    const sasl = mechanism === 'oauthbearer'
      ? { mechanism, oauthBearerProvider: async () => ({ value: way.token }) }
      : mechanism && { mechanism, username: way.user, password: way.password }
    const admin = new kafkajs.Kafka({
      clientId: 'login', brokers: [way.servers], ssl: tls(way), sasl, logLevel: kafkajs.logLevel.NOTHING, retry: { retries: 0 }
    }).admin()
    try {
      await admin.connect()
      return await admin.listTopics()
    } finally {
      await admin.disconnect()
    }
  },

  async '@platformatic/kafka' ({ mechanism, user, password, token, ...way }) {
    const sasl = mechanism === 'OAUTHBEARER' ? { mechanism, token } : mechanism && { mechanism, username: user, password }
    const admin = new Admin({ clientId: 'login', bootstrapBrokers: [way.servers], tls: tls(way), sasl, retries: 0 })
    try {
      return await admin.listTopics()
    } finally {
      await admin.close()
    }
  }
}

const results = {}
for (const [client, login] of Object.entries(clients)) {
  results[client] = []
  for (const way of ways) {
    results[client].push(await login(way).then(
      topics => topics.includes('hers') ? '' : 'hers is not among ' + topics, error => String(error.cause ?? error)))
  }
}
console.log(JSON.stringify(results))
process.exit(0)
