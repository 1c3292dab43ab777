package dev.varve.cluster.group;

import com.alipay.sofa.jraft.util.JRaftSignalHandler;

/// Keeps JRaft from taking over `SIGUSR2`, with which the JVM suspends threads for Flight Recorder.
/// Each sample would stall the node and write dump files to its working directory.
///
/// JRaft has no setting for this, but installs no handler if one of its services fails to load.
public final class NoSignals implements JRaftSignalHandler {
  public NoSignals() {
    throw new UnsupportedOperationException("intended: SIGUSR2 stays with the JVM");
  }

  @Override
  public void handle(String signal) {}
}
