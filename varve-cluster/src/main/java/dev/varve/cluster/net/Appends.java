package dev.varve.cluster.net;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Passes appends to their group, including those that start before its log.
///
/// JRaft rejects these as a mismatch. A leader whose snapshot is older than the follower's would
/// then step back, send that snapshot in vain, and start again.
final class Appends extends AppendEntriesRequestProcessor {
  Appends(Executor workers) {
    super(workers);
  }

  @Override
  public @Nullable Message processRequest0(
      RaftServerService group, AppendEntriesRequest request, RpcRequestClosure done) {
    Message response = super.processRequest0(group, request, done);
    if (response instanceof AppendEntriesResponse result
        && !result.getSuccess()
        && result.hasLastLogIndex()) {
      long applied = ((Node) group).getLastAppliedLogIndex();
      if (request.getPrevLogIndex() < applied) {
        return super.processRequest0(group, after(applied, request), done);
      }
    }
    return response;
  }

  /// Leaves out the entries up to a committed index, which every current leader has too.
  private static AppendEntriesRequest after(long committed, AppendEntriesRequest request) {
    AppendEntriesRequest.Builder rest = request.toBuilder().clearEntries().clearData();
    List<EntryMeta> entries = request.getEntriesList();
    int known = (int) Math.min(entries.size(), committed - request.getPrevLogIndex());
    if (known == entries.size()) {
      // A heartbeat at index 0 checks only the term.
      return rest.setPrevLogIndex(0).setPrevLogTerm(0).build();
    }
    long knownBytes = entries.stream().limit(known).mapToLong(EntryMeta::getDataLen).sum();
    return rest.setPrevLogIndex(committed)
        .setPrevLogTerm(entries.get(known - 1).getTerm())
        .addAllEntries(entries.subList(known, entries.size()))
        .setData(request.getData().substring((int) knownBytes))
        .build();
  }
}
