// <history-chart>: one value of each node over time. Set `metric` and `format`, then `cluster`.
import uPlot from './lib/uplot.js';

const HEIGHT = 150;
const SPAN_SECONDS_MIN = 30;

class HistoryChart extends HTMLElement {
  #plot;
  #names;
  #cluster;
  #resizes = new ResizeObserver(() => this.#draw());

  set cluster(cluster) {
    this.#cluster = cluster;
    if (this.isConnected) this.#draw();
  }

  connectedCallback() {
    this.#resizes.observe(this);
  }

  disconnectedCallback() {
    this.#resizes.disconnect();
    this.#plot?.destroy();
    this.#plot = this.#names = undefined;
  }

  #draw() {
    const { nodes, history } = this.#cluster;
    const values = ({ name }) => history.map((sample) => sample.nodes.get(name)?.[this.metric] ?? null);
    const data = [history.map((sample) => sample.time), ...nodes.map(values)];
    const names = nodes.map((node) => node.name).join();
    if (names !== this.#names) {
      this.#names = names;
      this.#plot?.destroy();
      this.#plot = new uPlot(this.#options(nodes), data, this);
    }
    this.#plot.setSize({ width: this.clientWidth, height: HEIGHT });
    this.#plot.setData(data);
  }

  #options(nodes) {
    const axis = { stroke: () => getComputedStyle(this).color, font: '11px system-ui', ticks: { show: false } };
    const clock = (seconds) => new Date(seconds * 1000).toLocaleTimeString('en-GB');
    // Without a pointer on the chart, the legend shows the latest values.
    const value = (plot, hovered, series, index) => {
      const shown = index === null ? plot.data?.[series].at(-1) : hovered;
      return typeof shown === 'number' ? this.format(shown) : '–';
    };
    return {
      width: this.clientWidth,
      height: HEIGHT,
      cursor: { y: false, drag: { x: false } },
      scales: {
        x: { range: ({ data: [times] }) => [Math.min(times[0], times.at(-1) - SPAN_SECONDS_MIN), times.at(-1)] },
        y: { range: (plot, min, max) => [0, max * 1.15 || 1] },
      },
      axes: [
        { ...axis, size: 24, space: 80, grid: { show: false }, values: (plot, ticks) => ticks.map(clock) },
        { ...axis, size: 54, grid: { stroke: '#8883', width: 1 }, values: (plot, ticks) => ticks.map((tick) => tick && this.format(tick)) },
      ],
      series: [{}, ...nodes.map(({ name, colour }) => ({ label: name, stroke: colour, fill: `${colour}14`, width: 2, points: { show: false }, value }))],
    };
  }
}

customElements.define('history-chart', HistoryChart);
