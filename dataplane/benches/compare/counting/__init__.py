"""The parts of instructions.py."""
