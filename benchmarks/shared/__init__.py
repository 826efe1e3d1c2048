"""Timing, threads and slow links, for all benchmarks."""
