/** A Java program that benchmarks Pekko’s φ detector, for comparison with flatline's. */
import type { BenchmarkProgram } from './program.ts';
import { PASSES_PER_TURN } from './turns.ts';

const JAVA_SOURCE = `import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.PhiAccrualFailureDetector;
import scala.concurrent.duration.FiniteDuration;

/** Prints heartbeats a second. The file has the gaps between them, in milliseconds. */
class Phi {
  static class Clock extends FailureDetector.Clock {
    long now = 0;

    @Override
    public long apply$mcJ$sp() {
      return now;
    }

    @Override
    public Object apply() {
      return now;
    }
  }

  static FiniteDuration ms(long count) {
    return new FiniteDuration(count, TimeUnit.MILLISECONDS);
  }

  public static void main(String[] arguments) throws Exception {
    var bytes = ByteBuffer.wrap(Files.readAllBytes(Path.of(arguments[0]))).order(ByteOrder.LITTLE_ENDIAN);
    var gaps = new double[bytes.capacity() / 8];
    bytes.asDoubleBuffer().get(gaps);
    double best = 0;
    for (int pass = 0; pass < ${PASSES_PER_TURN}; pass++) {
      var clock = new Clock();
      var detector = new PhiAccrualFailureDetector(8, 1000, ms(1), ms(0), ms(100), clock);
      double now = 0;
      long since = System.nanoTime();
      for (double gap : gaps) {
        now += gap;
        clock.now = (long) now;
        // it computes φ itself, to learn no gaps of suspected peers
        detector.heartbeat();
      }
      best = Math.max(best, gaps.length * 1e9 / (System.nanoTime() - since));
    }
    System.out.println(best);
  }
}
`;

export const PEKKO_BENCHMARK_PROGRAM: BenchmarkProgram = {
  name: 'java',
  files: {
    'pom.xml': `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>peers</groupId>
  <artifactId>peers</artifactId>
  <version>0</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-remote_2.13</artifactId>
      <version>1.1.3</version>
    </dependency>
  </dependencies>
</project>
`,
    'Phi.java': JAVA_SOURCE,
  },
  build: ['mvn', '--quiet', '--batch-mode', 'dependency:copy-dependencies', '-DoutputDirectory=lib'],
  run: ['java', '-cp', 'lib/*', 'Phi.java'],
};
