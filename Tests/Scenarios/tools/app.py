"""The tool that is opened in a browser."""

import gradio

gradio.Interface(
    lambda name: f"Hello, {name}!",
    gradio.Textbox(label="Name"),
    gradio.Textbox(label="Greeting"),
).launch()
