import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import java.io.PrintWriter;
import java.util.Arrays;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.boot.SpringApplication;

/** Runs the tests of an application, and then the application. One JVM does both, because loading classes takes most of the time. */
public class TestThenRun {

    /** Takes the application's main class, followed by its arguments. */
    public static void main(String[] args) throws ClassNotFoundException {
        Class<?> application = Class.forName(args[0]);
        var request = LauncherDiscoveryRequestBuilder.request().selectors(selectPackage(application.getPackageName()));
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request.build(), listener);

        var summary = listener.getSummary();
        summary.printFailuresTo(new PrintWriter(System.out, true), 30);
        System.out.printf("Tests: %d passed, %d failed%n", summary.getTestsSucceededCount(), summary.getTotalFailureCount());

        try {
            SpringApplication.run(application, Arrays.copyOfRange(args, 1, args.length));
            System.out.println("Application is running");
        } catch (RuntimeException reported) {
            System.exit(1);
        }
    }
}
