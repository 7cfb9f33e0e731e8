/** A Rust program that benchmarks two crates: `phi-detector`, and `simulacra` with a ring of tasks. */
import type { BenchmarkProgram } from './program.ts';
import { PASSES_PER_TURN } from './turns.ts';

const RUST_SOURCE = `use std::time::{Duration, Instant};

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let best = match arguments[1].as_str() {
        "phi" => {
            let gaps = read(&arguments[2]);
            best_of(|| phi(&gaps))
        }
        _ => {
            let number = |i: usize| arguments[i].parse().unwrap();
            let (nodes, messages, visits) = (number(2), number(3), number(4));
            best_of(|| ring(nodes, messages, visits))
        }
    };
    println!("{best}");
}

fn best_of(rate: impl Fn() -> f64) -> f64 {
    (0..${PASSES_PER_TURN}).map(|_| rate()).fold(0.0, f64::max)
}

/// The file has the gaps between heartbeats, in milliseconds.
fn read(file: &str) -> Vec<Duration> {
    let bytes = std::fs::read(file).unwrap();
    let gaps = bytes.chunks_exact(8).map(|gap| f64::from_le_bytes(gap.try_into().unwrap()));
    gaps.map(|gap| Duration::from_secs_f64(gap / 1e3)).collect()
}

/// Heartbeats a second.
fn phi(gaps: &[Duration]) -> f64 {
    let since = Instant::now();
    let mut window = phi_detector::PingWindow::new(Duration::from_millis(100));
    let mut suspicions = 0;
    for gap in gaps {
        if window.normal_dist().phi(*gap) > 8.0 {
            suspicions += 1;
        }
        window.add_ping(*gap);
    }
    std::hint::black_box(suspicions);
    gaps.len() as f64 / since.elapsed().as_secs_f64()
}

/// Messages a second. Each node forwards messages to the next one, until they have made all of their visits.
fn ring(nodes: u32, messages: u32, visits: u32) -> f64 {
    use simulacra::{NodeContext, NodeId, TaskSimBuilder, TopologyBuilder};
    let topology = TopologyBuilder::new(nodes as usize)
        .ring(simulacra::Duration::from_millis(1))
        .build();
    let forward = move |node: NodeContext<u32>| async move {
        loop {
            let left = node.recv().await.payload;
            if left > 1 {
                node.send(NodeId((node.id().as_u32() + 1) % nodes), left - 1).await;
            }
        }
    };
    let mut ring = TaskSimBuilder::new(topology, 42).build(forward);
    for node in 0..messages {
        ring.inject(NodeId(node), NodeId(node), visits);
    }
    let since = Instant::now();
    ring.run().messages_delivered as f64 / since.elapsed().as_secs_f64()
}
`;

export const RUST_BENCHMARK_PROGRAM: BenchmarkProgram = {
  name: 'rust',
  files: {
    'Cargo.toml': `[package]
name = "peers"
version = "0.0.0"
edition = "2024"

[dependencies]
phi-detector = "=0.4.0"
simulacra = "=0.1.0"
`,
    'src/main.rs': RUST_SOURCE,
  },
  build: ['cargo', 'build', '--release', '--quiet'],
  run: ['target/release/peers'],
};
