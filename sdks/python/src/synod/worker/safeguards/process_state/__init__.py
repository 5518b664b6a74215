"""After each attempt, the settings of the process are as the imports left them, or else the process is replaced."""
