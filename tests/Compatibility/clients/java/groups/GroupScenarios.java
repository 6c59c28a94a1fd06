import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Phaser;
import org.apache.kafka.clients.admin.Admin;

/**
 * Runs every scenario against every given broker, all at the same time.
 *
 * <p>Arguments: a seed, a directory for state, a pattern for the names of the scenarios,
 * then LABEL=HOST:PORT for each broker.
 * Each outcome is printed as label, scenario and text, separated by tabs.
 * When only scenarios that wait for a crash are left, the program prints CRASH and waits for a line
 * on its input. The caller kills and restarts the brokers in between.
 */
public class GroupScenarios {
    /** The steps of a scenario. The result must not depend on timing. */
    interface Scenario {
        Object run(Run run) throws Exception;
    }

    public static void main(String[] arguments) throws Exception {
        var scenarios = new LinkedHashMap<String, Scenario>();
        ShareScenarios.addTo(scenarios);
        ConsumerScenarios.addTo(scenarios);
        StreamsScenarios.addTo(scenarios);
        scenarios.keySet().removeIf(name -> !name.matches(arguments[2]));

        var seed = Long.parseLong(arguments[0]);
        StreamsScenarios.stateDirectory = Path.of(arguments[1]);
        var crash = new CrashBarrier();
        var threads = new ArrayList<Thread>();
        for (var broker : List.of(arguments).subList(3, arguments.length)) {
            var label = broker.split("=")[0];
            var servers = broker.split("=")[1];
            var admin = Admin.create(Map.of("bootstrap.servers", servers, "default.api.timeout.ms", Run.TIMEOUT_MS));
            scenarios.forEach((name, scenario) -> {
                var run = new Run(name, seed, servers, admin, crash);
                crash.register();
                threads.add(new Thread(() -> report(label, scenario, run, crash)));
            });
        }
        threads.forEach(Thread::start);
        for (var thread : threads) {
            thread.join();
        }
        Runtime.getRuntime().halt(0);
    }

    private static void report(String label, Scenario scenario, Run run, Phaser crash) {
        String outcome;
        try (run) {
            outcome = String.valueOf(scenario.run(run));
        } catch (Throwable error) {
            outcome = "FAILED: " + error;
        }
        System.out.println(label + "\t" + run.name + "\t" + outcome.replace('\n', ' '));
        crash.arriveAndDeregister();
    }

    private static class CrashBarrier extends Phaser {
        @Override
        protected boolean onAdvance(int phase, int waiting) {
            if (waiting == 0) {
                return true;
            }
            System.out.println("CRASH");
            try {
                new BufferedReader(new InputStreamReader(System.in)).readLine();
            } catch (IOException error) {
                throw new UncheckedIOException(error);
            }
            return false;
        }
    }
}
