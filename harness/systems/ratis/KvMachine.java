import java.io.File;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/** The map as a state machine of Ratis. */
final class KvMachine extends BaseStateMachine {
  final KvMap map = new KvMap();
  private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return storage;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
    super.initialize(server, group, raftStorage);
    storage.init(raftStorage);
    reinitialize();
  }

  @Override
  public synchronized void pause() {
    if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING))
      getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public synchronized void reinitialize() throws IOException {
    getLifeCycle().startAndTransition(() -> {
      var snapshot = storage.loadLatestSnapshot();
      if (snapshot == null) return;
      File file = snapshot.getFile().getPath().toFile();
      if (snapshot.getFile().getFileDigest() != null)
        MD5FileUtil.verifySavedMD5(file, MD5FileUtil.computeMd5ForFile(file));
      map.load(file.toPath());
      setLastAppliedTermIndex(snapshot.getTermIndex());
    }, IOException.class);
  }

  @Override
  public synchronized long takeSnapshot() throws IOException {
    var last = getLastAppliedTermIndex();
    if (getLifeCycleState() != LifeCycle.State.RUNNING || last.getIndex() < 0) return -1;
    File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
    map.save(file.toPath());
    var md5 = MD5FileUtil.computeAndSaveMd5ForFile(file);
    KvMap.sync(file.toPath().getParent());
    storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file.toPath(), md5), last));
    return last.getIndex();
  }

  @Override
  public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    var entry = transaction.getLogEntry();
    String result = map.apply(entry.getStateMachineLogEntry().getLogData().toStringUtf8());
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return CompletableFuture.completedFuture(Message.valueOf(result));
  }

  @Override
  public CompletableFuture<Message> query(Message key) {
    return CompletableFuture.completedFuture(Message.valueOf(map.get(key.getContent().toStringUtf8())));
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    halt(cause);
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allGroups) {
    halt(new IOException("Ratis closed the server"));
  }

  /** Otherwise the process would live on without its Raft server. */
  static void halt(Throwable cause) {
    cause.printStackTrace();
    while (cause.getCause() != null) cause = cause.getCause();
    System.err.println("FATAL: " + cause);
    Runtime.getRuntime().halt(1);
  }
}
