package dev.zabkeeper;

import java.util.List;
import javassist.CannotCompileException;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtField;
import javassist.CtMethod;
import javassist.expr.ExprEditor;
import javassist.expr.MethodCall;
import javassist.expr.NewExpr;

/**
 * Writes changed copies of a few classes of Apache ZooKeeper and Curator into a folder. With it first on the class path, ZooKeeper's tests start processes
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

    CtClass peerMain = pool.get("org.apache.zookeeper.server.quorum.QuorumPeerMain");
    CtClass testPeerMain = pool.get("org.apache.zookeeper.server.quorum.QuorumPeerTestBase$TestQPMain");
    CtClass serverMain = pool.get("org.apache.zookeeper.server.ZooKeeperServerMain");
    for (CtClass main : List.of(peerMain, serverMain)) main.getDeclaredMethod("initializeAndRun").setBody("MainProcesses.run(this, $1[0]);");
    for (CtClass main : List.of(testPeerMain, serverMain)) main.getDeclaredMethod("shutdown").setBody("MainProcesses.stop(this);");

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

    // Each of its tests generates two RSA keys, which takes many seconds with the original 4,096 bits.
    CtClass tlsTest = pool.get("org.apache.zookeeper.server.quorum.QuorumSSLTest");
    replaceArgument(tlsTest.getDeclaredMethod("createKeyPair"), "initialize", "2048");

    // It takes a client that has not connected within one second for rejected. The first TLS connection of a JVM needs longer.
    CtClass nameTest = pool.get("org.apache.zookeeper.server.SSLHostnameVerificationTest");
    replaceArgument(nameTest.getDeclaredMethod("checkConnectState"), "ofSeconds", "8L");

    // Curator releases each port before it asks for the next, so the kernel can give one cluster the same port twice.
    CtClass ports = pool.get("org.apache.curator.test.InstanceSpec");
    ports.addField(CtField.make("static final java.util.Set GIVEN = java.util.concurrent.ConcurrentHashMap.newKeySet();", ports));
    ports.getDeclaredMethod("getRandomPort").insertAfter("if (!GIVEN.add(Integer.valueOf($_))) $_ = getRandomPort();");

    for (CtClass patched : List.of(
        factory, peer, peerMain, testPeerMain, serverMain, testBase, quorum, metrics, jmx, watchTest, tlsTest, nameTest, ports)) {
      patched.writeFile(args[0]);
    }

    // These name files of ZooKeeper's source tree, for which zookeeper.ts creates substitutes.
    for (String name : List.of("ZookeeperServerSslEmbeddedTest", "ZookeeperServerClusterMutualAuthTest")) {
      CtClass test = pool.get("org.apache.zookeeper.server.embedded." + name);
      test.instrument(new ExprEditor() {
        @Override
        public void edit(NewExpr creation) throws CannotCompileException {
          if (!creation.getClassName().equals("java.io.File")) return;
          creation.replace("$_ = $proceed($1.replace(\"src/test/resources/embedded\", System.getProperty(\"test.data.dir\") + \"/ssl\"));");
        }
      });
      test.writeFile(args[0]);
    }
  }

  private static void replaceArgument(CtMethod caller, String callee, String argument) throws CannotCompileException {
    caller.instrument(new ExprEditor() {
      @Override
      public void edit(MethodCall call) throws CannotCompileException {
        if (call.getMethodName().equals(callee)) call.replace("$_ = $proceed(" + argument + ");");
      }
    });
  }
}
