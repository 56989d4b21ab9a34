package dev.zabkeeper;

import java.util.List;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtMethod;

/**
 * Writes changed copies of a few classes of Apache ZooKeeper into a folder. With it first on the class path, ZooKeeper's tests start processes
 * instead of embedded servers. Usage: PatchZooKeeper FOLDER
 */
public final class PatchZooKeeper {
  public static void main(String[] args) throws Exception {
    ClassPool pool = ClassPool.getDefault();
    pool.importPackage("dev.zabkeeper");

    // The property zookeeper.serverCnxnFactory is not enough: some tests overwrite it, and would pass on Apache's server unnoticed.
    CtClass factory = pool.get("org.apache.zookeeper.server.ServerCnxnFactory");
    factory.getDeclaredMethod("createFactory", new CtClass[0]).setBody("return new ProcessCnxnFactory();");

    CtClass peer = pool.get("org.apache.zookeeper.server.quorum.QuorumPeer");
    peer.getDeclaredMethod("start").setBody("PeerProcesses.start(this);");
    peer.getDeclaredMethod("shutdown").setBody("PeerProcesses.stop(this);");
    peer.getDeclaredMethod("enableLocalSessions").insertAfter("PeerProcesses.applySettings(this);");
    peer.getDeclaredMethod("getPeerState").setBody("return PeerProcesses.state(this);");

    CtClass testBase = pool.get("org.apache.zookeeper.test.ClientBase");
    for (CtMethod method : testBase.getDeclaredMethods("waitForServerUp")) method.insertAfter("PeerProcesses.markLeader();");
    CtClass quorum = pool.get("org.apache.zookeeper.test.QuorumUtil");
    for (String name : List.of("leaderExists", "getPeer")) quorum.getDeclaredMethod(name).insertBefore("PeerProcesses.markLeader();");

    CtClass metrics = pool.get("org.apache.zookeeper.metrics.MetricsUtils");
    metrics.getDeclaredMethod("currentServerMetrics").setBody("return ProcessCnxnFactory.metrics();");

    // The base classes of the tests wait for the JMX beans of each server and session, which only an embedded server has.
    CtClass jmx = pool.get("org.apache.zookeeper.test.JMXEnv");
    for (String name : List.of("setUp", "tearDown", "dump")) jmx.getDeclaredMethod(name).setBody("{}");
    for (String name : List.of("ensureAll", "ensureOnly", "ensureParent")) {
      jmx.getDeclaredMethod(name).setBody("return new java.util.HashSet();");
    }

    // The original reads the watch table of the embedded server.
    CtClass watchTest = pool.get("org.apache.zookeeper.RemoveWatchesTest");
    watchTest.getDeclaredMethod("isServerSessionWatcher")
        .setBody("return org.apache.zookeeper.ServerWatches.contains(zk1.getSessionId() == $1 ? zk1 : zk2, $2, $3);");

    for (CtClass patched : List.of(factory, peer, testBase, quorum, metrics, jmx, watchTest)) patched.writeFile(args[0]);
  }
}
