using System.Text.Json.Serialization;
using Platform.Api.Queues;
using Platform.Api.RestProxy.Queues.Endpoints;
using Platform.Api.RestProxy.V3;
using Platform.Api.RestProxy.V3.Acls;
using Platform.Api.RestProxy.V3.Admin;
using Platform.Api.RestProxy.V3.Brokers;
using Platform.Api.RestProxy.V3.Clusters;
using Platform.Api.RestProxy.V3.Configs;
using Platform.Api.RestProxy.V3.Consume;
using Platform.Api.RestProxy.V3.Consume.Viewer;
using Platform.Api.RestProxy.V3.ConsumerGroups;
using Platform.Api.RestProxy.V3.Links;
using Platform.Api.RestProxy.V3.Partitions;
using Platform.Api.RestProxy.V3.Records;
using Platform.Api.RestProxy.V3.Topics;
using Platform.Api.RestProxy.V3.Transactions;

namespace Platform.Api.Hosting;

/// <summary>
/// Source-generated shapes of v3; an unknown member of a request is an error, because typing errors are costly.
/// </summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(KafkaClusterResource))]
[JsonSerializable(typeof(ResourceList<KafkaClusterResource>))]
[JsonSerializable(typeof(KafkaBrokerResource))]
[JsonSerializable(typeof(ResourceList<KafkaBrokerResource>))]
[JsonSerializable(typeof(KafkaTopicResource))]
[JsonSerializable(typeof(ResourceList<KafkaTopicResource>))]
[JsonSerializable(typeof(CreateTopicRequest))]
[JsonSerializable(typeof(UpdatePartitionCountRequest))]
[JsonSerializable(typeof(KafkaDeletedTopicList))]
[JsonSerializable(typeof(UndeleteRequest))]
[JsonSerializable(typeof(UndeleteResponse))]
[JsonSerializable(typeof(KafkaPartitionResource))]
[JsonSerializable(typeof(ResourceList<KafkaPartitionResource>))]
[JsonSerializable(typeof(KafkaPartitionOffsets))]
[JsonSerializable(typeof(KafkaReplicaResource))]
[JsonSerializable(typeof(ResourceList<KafkaReplicaResource>))]
[JsonSerializable(typeof(KafkaConfigResource))]
[JsonSerializable(typeof(ResourceList<KafkaConfigResource>))]
[JsonSerializable(typeof(UpdateConfigRequest))]
[JsonSerializable(typeof(AlterConfigsRequest))]
[JsonSerializable(typeof(KafkaConsumerGroupResource))]
[JsonSerializable(typeof(ResourceList<KafkaConsumerGroupResource>))]
[JsonSerializable(typeof(KafkaConsumerResource))]
[JsonSerializable(typeof(ResourceList<KafkaConsumerResource>))]
[JsonSerializable(typeof(KafkaConsumerAssignmentResource))]
[JsonSerializable(typeof(ResourceList<KafkaConsumerAssignmentResource>))]
[JsonSerializable(typeof(KafkaConsumerLagResource))]
[JsonSerializable(typeof(ResourceList<KafkaConsumerLagResource>))]
[JsonSerializable(typeof(KafkaLagSummaryResource))]
[JsonSerializable(typeof(ProduceRequest))]
[JsonSerializable(typeof(ProduceResponse))]
[JsonSerializable(typeof(ProduceBatchRequest))]
[JsonSerializable(typeof(ProduceBatchResponse))]
[JsonSerializable(typeof(TransactionRequest))]
[JsonSerializable(typeof(TransactionResponse))]
[JsonSerializable(typeof(DeleteRecordsRequest))]
[JsonSerializable(typeof(DeleteRecordsResponse))]
[JsonSerializable(typeof(KafkaRecordList))]
[JsonSerializable(typeof(PollRecordsRequest))]
[JsonSerializable(typeof(CommitRecordsRequest))]
[JsonSerializable(typeof(ResetOffsetsRequest))]
[JsonSerializable(typeof(ResetOffsetsResponse))]
[JsonSerializable(typeof(OffsetHistoryResponse))]
[JsonSerializable(typeof(UndoOffsetsRequest))]
[JsonSerializable(typeof(UndoOffsetsResponse))]
[JsonSerializable(typeof(KafkaReassignmentResource))]
[JsonSerializable(typeof(ResourceList<KafkaReassignmentResource>))]
[JsonSerializable(typeof(ReassignPartitionRequest))]
[JsonSerializable(typeof(AlterTopicConfigsRequest))]
[JsonSerializable(typeof(AlterTopicConfigsFailures))]
[JsonSerializable(typeof(ViewRecordsRequest))]
[JsonSerializable(typeof(ViewRecordsResponse))]
[JsonSerializable(typeof(ResourceList<KafkaAclResource>))]
[JsonSerializable(typeof(CreateAclRequest))]
[JsonSerializable(typeof(BatchCreateAclRequest))]
[JsonSerializable(typeof(DeletedAcls))]
[JsonSerializable(typeof(ResourceList<KafkaLinkResource>))]
[JsonSerializable(typeof(ResourceList<KafkaLinkConfigResource>))]
[JsonSerializable(typeof(ResourceList<KafkaMirrorResource>))]
[JsonSerializable(typeof(ResourceList<MirrorActionResult>))]
[JsonSerializable(typeof(CreateLinkRequest))]
[JsonSerializable(typeof(CreateMirrorRequest))]
[JsonSerializable(typeof(AlterMirrorsRequest))]
[JsonSerializable(typeof(PutQueueRequest))]
[JsonSerializable(typeof(QueueList))]
[JsonSerializable(typeof(PutWebhookRequest))]
[JsonSerializable(typeof(ReceiveRequest))]
[JsonSerializable(typeof(ReceivedMessages))]
[JsonSerializable(typeof(AcknowledgeRequest))]
[JsonSerializable(typeof(RetryRequest))]
[JsonSerializable(typeof(ExtendRequest))]
[JsonSerializable(typeof(RejectRequest))]
[JsonSerializable(typeof(ReceiptResults))]
[JsonSerializable(typeof(DeadLetterList))]
[JsonSerializable(typeof(RedriveRequest))]
[JsonSerializable(typeof(RedriveResponse))]
[JsonSerializable(typeof(KafkaClusterHealth))]
[JsonSerializable(typeof(ResourceList<KafkaUser>))]
[JsonSerializable(typeof(PutUserRequest))]
[JsonSerializable(typeof(ResourceList<KafkaClientQuota>))]
[JsonSerializable(typeof(AlterClientQuotaRequest))]
[JsonSerializable(typeof(ResourceList<KafkaTransactionListing>))]
[JsonSerializable(typeof(KafkaTransaction))]
[JsonSerializable(typeof(KafkaHangingTransactions))]
[JsonSerializable(typeof(AbortHangingTransactionRequest))]
[JsonSerializable(typeof(ElectLeaderRequest))]
[JsonSerializable(typeof(ElectLeaderResponse))]
[JsonSerializable(typeof(KafkaStopCheck))]
[JsonSerializable(typeof(ResourceList<KafkaLogDir>))]
[JsonSerializable(typeof(KafkaQuorum))]
internal sealed partial class V3JsonContext : JsonSerializerContext;
