namespace Platform.Cluster.Configuration;

/// <content>The names, as Apache Kafka 4.4 describes them: type, name, default. A star marks what Kafka can change
/// without a restart.</content>
public static partial class KnownKafkaKeys
{
    private const string Security = """
        list early.start.listeners
        class* principal.builder.class org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder
        class sasl.client.callback.handler.class
        string* sasl.kerberos.kinit.cmd /usr/bin/kinit
        long* sasl.kerberos.min.time.before.relogin 60000
        double* sasl.kerberos.ticket.renew.jitter 0.05
        double* sasl.kerberos.ticket.renew.window.factor 0.8
        class sasl.login.callback.handler.class
        class sasl.login.class
        short* sasl.login.refresh.buffer.seconds 300
        short* sasl.login.refresh.min.period.seconds 60
        double* sasl.login.refresh.window.factor 0.8
        double* sasl.login.refresh.window.jitter 0.05
        long sasl.login.retry.backoff.max.ms 10000
        long sasl.login.retry.backoff.ms 100
        string sasl.oauthbearer.assertion.algorithm RS256
        string sasl.oauthbearer.assertion.claim.aud
        int sasl.oauthbearer.assertion.claim.exp.seconds 300
        string sasl.oauthbearer.assertion.claim.iss
        boolean sasl.oauthbearer.assertion.claim.jti.include false
        int sasl.oauthbearer.assertion.claim.nbf.seconds 60
        string sasl.oauthbearer.assertion.claim.sub
        string sasl.oauthbearer.assertion.file
        string sasl.oauthbearer.assertion.private.key.file
        password sasl.oauthbearer.assertion.private.key.passphrase
        string sasl.oauthbearer.assertion.template.file
        class sasl.oauthbearer.jwt.retriever.class org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever
        class sasl.oauthbearer.jwt.validator.class org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator
        string sasl.oauthbearer.scope.claim.name scope
        class sasl.server.callback.handler.class
        string security.providers
        boolean ssl.allow.dn.changes false
        boolean ssl.allow.san.changes false
        class* ssl.engine.factory.class
        string* ssl.keymanager.algorithm SunX509
        string* ssl.provider
        string* ssl.secure.random.implementation
        string* ssl.trustmanager.algorithm PKIX
        """;

    private const string TieredStorage = """
        boolean* follower.fetch.last.tiered.offset.enable false
        int remote.log.manager.copy.quota.window.num 11
        int remote.log.manager.copy.quota.window.size.seconds 1
        int remote.log.manager.fetch.quota.window.num 11
        int remote.log.manager.fetch.quota.window.size.seconds 1
        int* remote.log.manager.follower.thread.pool.size 2
        int remote.log.manager.thread.pool.size 2
        string remote.log.metadata.manager.class.name org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager
        string remote.log.metadata.manager.class.path
        string remote.log.metadata.manager.impl.prefix rlmm.config.
        string remote.log.metadata.manager.listener.name
        string remote.log.storage.manager.class.path
        """;

    private const string GroupsOfNewProtocols = """
        int* group.coordinator.cached.buffer.max.bytes 1048588
        list group.share.assignors simple
        list group.streams.assignors sticky
        class group.streams.topology.description.plugin.class
        int share.coordinator.append.linger.ms -1
        int* share.coordinator.cached.buffer.max.bytes 1048588
        int share.coordinator.snapshot.update.records.per.snapshot 500
        int share.coordinator.state.topic.compression.codec 0
        int share.coordinator.threads 1
        int share.fetch.purgatory.purge.interval.requests 1000
        """;

    private const string Others = """
        int add.partitions.to.txn.retry.backoff.ms 20
        class alter.config.policy.class.name
        class client.quota.callback.class
        int controller.quorum.fetch.max.bytes 1048576
        int controller.quorum.fetch.snapshot.max.bytes 1048576
        class create.topic.policy.class.name
        int delete.records.purgatory.purge.interval.requests 1
        int fetch.purgatory.purge.interval.requests 1000
        int group.coordinator.append.linger.ms -1
        int group.coordinator.background.threads 2
        int group.coordinator.threads 4
        int kafka.metrics.polling.interval.secs 10
        list kafka.metrics.reporters ""
        list* metric.reporters org.apache.kafka.common.metrics.JmxReporter
        int metrics.num.samples 2
        string metrics.recording.level INFO
        long metrics.sample.window.ms 30000
        int producer.purgatory.purge.interval.requests 1000
        int replication.quota.window.num 11
        int replication.quota.window.size.seconds 1
        long socket.connection.setup.timeout.max.ms 30000
        long socket.connection.setup.timeout.ms 10000
        """;

    // Kafka reads them and tells nobody.
    private const string Internal = """
        controller.performance.always.log.threshold.ms controller.performance.sample.period.ms
        group.consumer.assignor.offload.enable group.consumer.regex.refresh.interval.ms
        group.share.assignor.offload.enable group.share.dlq.manager.class.name
        group.share.initialize.retry.interval.ms group.share.persister.class.name
        group.streams.assignor.offload.enable internal.metadata.delete.delay.millis
        internal.metadata.log.segment.bytes internal.metadata.max.batch.size.in.bytes log.initial.task.delay.ms
        producer.id.expiration.check.interval.ms remote.log.index.file.cache.ttl.ms
        share.coordinator.cold.partition.snapshot.interval.ms share.coordinator.state.topic.prune.interval.ms
        unstable.feature.versions.enable
        """;

    private const string ZooKeeper = """
        zookeeper.clientCnxnSocket zookeeper.connect zookeeper.connection.timeout.ms zookeeper.max.in.flight.requests
        zookeeper.metadata.migration.enable zookeeper.metadata.migration.min.batch.size zookeeper.session.timeout.ms
        zookeeper.set.acl zookeeper.ssl.cipher.suites zookeeper.ssl.client.enable zookeeper.ssl.crl.enable
        zookeeper.ssl.enabled.protocols zookeeper.ssl.endpoint.identification.algorithm
        zookeeper.ssl.keystore.location zookeeper.ssl.keystore.password zookeeper.ssl.keystore.type
        zookeeper.ssl.ocsp.enable zookeeper.ssl.protocol zookeeper.ssl.truststore.location
        zookeeper.ssl.truststore.password zookeeper.ssl.truststore.type
        """;

    private const string Removed = """
        advertised.host.name advertised.port auto.include.jmx.reporter broker.id.generation.enable
        control.plane.listener.name controlled.shutdown.max.retries controlled.shutdown.retry.backoff.ms
        delegation.token.master.key eligible.leader.replicas.enable group.coordinator.new.enable group.share.enable
        group.share.max.groups host.name inter.broker.protocol.version leader.imbalance.per.broker.percentage
        log.cleaner.hash.algorithm log.dir.failure.handler log.message.downconversion.enable
        log.message.format.version log.message.timestamp.difference.max.ms offsets.commit.required.acks
        password.encoder.cipher.algorithm password.encoder.iterations password.encoder.key.length
        password.encoder.keyfactory.algorithm password.encoder.old.secret password.encoder.secret port
        quota.consumer.default quota.producer.default reserved.broker.max.id
        """;
}
