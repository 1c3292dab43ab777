package dev.varve.sql.storage.remote;

import dev.varve.sql.shard.Claim;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// The counterpart of a [Deputy]'s statement, on the shard of its only slot.
final class DeputyStatement extends StatementShards {
  /// The tables of the statement's plan. Work without them needs the leader.
  Map<Integer, LockMode> tables = Map.of();

  private final DeputyBranches owner;
  private final SlotMap slots;
  private int slot = -1;

  DeputyStatement(StatementContext context, DeputyBranches owner) {
    super(context, owner);
    this.owner = owner;
    slots = owner.deputy.slotsAt(context.view());
    owner.deputy.slots = slots;
  }

  private static void require(boolean suitsDeputy) {
    if (!suitsDeputy) {
      throw ShardRole.needsLeader();
    }
  }

  @Override
  SlotMap slots() {
    return slots;
  }

  private void choose(BitSet wanted) {
    int first = wanted.nextSetBit(0);
    require(
        !tables.isEmpty()
            && first >= 0
            && wanted.length() == first + 1
            && (slot < 0 || slot == first)
            && shardOf(first) != LOCAL);
    slot = first;
    require(
        owner.held.isEmpty() || owner.held.slot() == slot || Claim.NONE.with(claim()).isEmpty());
  }

  private Claim claim() {
    return new Claim(slot, tables);
  }

  @Override
  public void read(BitSet wanted) {
    choose(wanted);
    declared.set(shardOf(slot));
  }

  @Override
  public void write(BitSet wanted) {
    choose(wanted);
    writes = true;
  }

  @Override
  public void writeAll() {
    throw ShardRole.needsLeader();
  }

  @Override
  public CompletableFuture<byte[]> call(int shard, byte[] request, boolean last) {
    require(slot >= 0 && shard == shardOf(slot));
    return callRemote(shard, request, last);
  }

  @Override
  void addOpen(RemoteBranch branch) {
    claim()
        .writeTo(
            addOpen(branch, ShardMessage.OPEN_PERMITTED)
                .bytes(owner.deputy.catalogAt(context.view())));
  }

  @Override
  public byte[] await(CompletableFuture<byte[]> call) {
    try {
      return super.await(call);
    } catch (SqlException e) {
      throw e.state() == SqlState.CANNOT_CONNECT_NOW ? owner.refused(context.view().schema) : e;
    }
  }

  @Override
  void settle(boolean staysOpen) {
    super.settle(staysOpen);
    // Without a call, no permit has confirmed the catalog on which the statement was planned.
    require(!opened.isEmpty() && !transaction.hasLocalChanges());
    owner.completed(claim());
  }
}
