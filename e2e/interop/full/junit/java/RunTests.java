package dev.zabkeeper;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.commons.util.ExceptionUtils;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs JUnit tests and writes their results as JSON.
 * Usage: java [-DexcludedTests=ClientTest.testPing,...] RunTests RESULT_FILE TIMEOUT_MS CLASS[#METHOD]...
 */
public final class RunTests implements TestExecutionListener {
  /** `TestResult` of suite.ts. */
  public record Result(String name, String outcome, String detail) {}

  private final List<Result> results = new ArrayList<>();

  public static void main(String[] args) throws Exception {
    // Unlike a SIGKILL from outside, an exit also ends the servers.
    CompletableFuture.delayedExecutor(Long.parseLong(args[1]), TimeUnit.MILLISECONDS).execute(() -> {
      System.err.println("the tests have timed out");
      System.exit(1);
    });
    var request = LauncherDiscoveryRequestBuilder.request();
    for (String test : Arrays.copyOfRange(args, 2, args.length)) {
      request.selectors(select(test.split("#")));
    }
    List<String> excluded = List.of(System.getProperty("excludedTests", "").split(","));
    request.filters((PostDiscoveryFilter) test -> FilterResult.includedIf(
        !(test.getSource().orElse(null) instanceof MethodSource method && excluded.contains(classOf(method) + "." + method.getMethodName()))));
    RunTests listener = new RunTests();
    LauncherFactory.create().execute(request.build(), listener);
    new ObjectMapper().writeValue(new File(args[0]), listener.results);
    // Some tests leave threads running.
    System.exit(0);
  }

  /** JUnit's own selector for `CLASS#METHOD` finds a method only together with the types of its parameters. */
  private static DiscoverySelector select(String[] names) {
    var type = DiscoverySelectors.selectClass(names[0]);
    if (names.length == 1) return type;
    var methods = ReflectionSupport.findMethods(type.getJavaClass(), method -> method.getName().equals(names[1]), HierarchyTraversalMode.BOTTOM_UP);
    if (methods.isEmpty()) throw new IllegalArgumentException(names[0] + " has no method " + names[1]);
    return DiscoverySelectors.selectMethod(type.getJavaClass(), methods.get(0));
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.isTest()) System.err.println("=== " + nameOf(test));
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    results.add(new Result(nameOf(test), "skipped", reason));
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String outcome = switch (result.getStatus()) {
      case SUCCESSFUL -> "passed";
      case ABORTED -> "skipped";
      case FAILED -> "failed";
    };
    // A class has a result of its own only if its set-up fails.
    if (!test.isTest() && outcome.equals("passed")) return;
    results.add(new Result(nameOf(test), outcome, result.getThrowable().map(ExceptionUtils::readStackTrace).orElse("")));
  }

  /** Such as `ClientTest.testPing`, or `RemoveWatchesTest.testChRootRemoveWatcher[1]` with parameters. */
  private static String nameOf(TestIdentifier test) {
    if (!(test.getSource().orElse(null) instanceof MethodSource method)) return test.getDisplayName();
    return classOf(method) + "." + test.getLegacyReportingName().replaceFirst("\\(.*\\)", "");
  }

  private static String classOf(MethodSource method) {
    return method.getClassName().replaceFirst(".*\\.", "");
  }
}
